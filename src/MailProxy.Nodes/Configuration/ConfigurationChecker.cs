using Microsoft.Extensions.Configuration;

namespace MailProxy.Nodes.Configuration;

/// <summary>
/// Checks every key and value of a configuration, and reports all errors at once. .NET's configuration binder would ignore unknown keys, and stop at the first
/// bad value. Converts values that the binder cannot read, such as <c>30s</c>.
/// </summary>
/// <param name="warnings">Gets a warning for each value that probably does not mean what the operator wanted.</param>
public sealed class ConfigurationChecker(IConfiguration root, Type type, List<string> errors, ICollection<string> warnings)
{
    // The key $schema is not a setting: it names the schema for editors.
    private const string SchemaKey = "$schema";

    public void Check() => CheckGroup(root, type);

    private void CheckGroup(IConfiguration section, Type group)
    {
        foreach (var child in section.GetChildren())
        {
            if (child.Key == SchemaKey)
            {
                continue;
            }

            var property = SettingNames.Of(group).FirstOrDefault(candidate => candidate.Name.Equals(child.Key, StringComparison.OrdinalIgnoreCase));
            if (property is null)
            {
                errors.Add($"{child.Path}: there is no such setting. {SettingNames.Suggest(child.Key, group, type)}");
                continue;
            }

            CheckValue(child, property.Name, property.PropertyType);
        }
    }

    private void CheckValue(IConfigurationSection section, string name, Type wanted)
    {
        wanted = Nullable.GetUnderlyingType(wanted) ?? wanted;
        if (SettingNames.ElementType(wanted) is { } element)
        {
            CheckList(section, name, element, SettingNames.KeyType(wanted));
        }
        else if (!SettingNames.IsValue(wanted))
        {
            if (section.Value is { Length: > 0 })
            {
                errors.Add($"{section.Path}: this is a group of settings, not a value.");
                return;
            }

            CheckGroup(section, wanted);
        }
        else if (section.GetChildren().Any())
        {
            errors.Add($"{section.Path}: this is one value, not a group of settings.");
        }
        else if (section.Value is { } value)
        {
            ReadValue(section, name, wanted, value);
        }
    }

    private void CheckList(IConfigurationSection section, string name, Type element, Type? key)
    {
        if (section.Value is { Length: > 0 })
        {
            errors.Add(key is null
                ? $"{section.Path}: this is a list; write [ ] around its entries, or {section.Path}:0 for the first one where you override it."
                : $"{section.Path}: this is a group of settings, not a value.");
            return;
        }

        foreach (var child in section.GetChildren())
        {
            if (key is not null && SettingText.Read(child.Key, key, child.Key, out _) is null)
            {
                errors.Add($"{child.Path}: '{child.Key}' {SettingText.Describe(key, child.Key)}");
            }

            CheckValue(child, name, element);
        }
    }

    private void ReadValue(IConfigurationSection section, string name, Type wanted, string value)
    {
        var read = SettingText.Read(name, wanted, value, out var warning);
        if (read is null)
        {
            errors.Add(value.Length == 0
                ? $"{section.Path}: this is empty; give it a value or leave it out." : $"{section.Path}: '{value}' {SettingText.Describe(wanted, value)}");
            return;
        }

        if (warning is not null)
        {
            warnings.Add($"{section.Path}: {warning}");
        }

        if (read != value)
        {
            section.Value = read;
        }
    }
}
