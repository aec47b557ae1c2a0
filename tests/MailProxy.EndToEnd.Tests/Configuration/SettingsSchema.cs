using System.Globalization;
using System.Reflection;
using System.Text.Json.Nodes;
using MailProxy.Nodes.Configuration.Reading;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Writes the JSON schema of a node's configuration. Each setting has exactly one <c>type</c>, because programs rely on that.</summary>
internal sealed class SettingsSchema
{
    // Examples: 00:00:30, 1.00:00:00, 30s, 1h30m.
    private const string TimePattern = @"^((\d+\.)?\d{1,2}:\d{2}:\d{2}(\.\d{1,7})?|(\d+(\.\d+)?(ms|s|m|h|d))+)$";

    // For each section type: the place in the schema that first describes it. This is needed for sections that occur more than once.
    private readonly Dictionary<Type, string> _written = [];

    /// <param name="config">Type of the configuration.</param>
    /// <param name="kind">The name of the command: proxy or store.</param>
    public static JsonObject Write(Type config, string kind)
    {
        var schema = new JsonObject
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["title"] = $"MailProxy {kind} node",
            ["description"] = $"Configuration of a {kind} node: mailproxy {kind} --config FILE. "
                + "Relative file names are relative to this file. Comments are allowed.",
        };
        new SettingsSchema().AddSection(schema, config, "#", needsRestart: false);
        ((JsonObject)schema["properties"]!).Insert(
            0, "$schema", new JsonObject { ["description"] = "Address of this schema, for editors. MailProxy ignores it.", ["type"] = "string" });
        return schema;
    }

    private void AddSection(JsonObject schema, Type section, string pointer, bool needsRestart)
    {
        var properties = new JsonObject();
        var required = new JsonArray();
        schema["type"] = "object";
        schema["additionalProperties"] = false;
        schema["properties"] = properties;
        foreach (var setting in Setting.Of(section, needsRestart))
        {
            properties[setting.Name] = Describe(setting, $"{pointer}/properties/{setting.Name}");
            if (setting.IsRequired)
            {
                required.Add(setting.Name);
            }
        }

        if (required.Count > 0)
        {
            schema["required"] = required;
        }
    }

    private JsonObject Describe(Setting setting, string pointer)
    {
        if (SettingNames.IsSection(setting.Type) && !_written.TryAdd(setting.Type, pointer))
        {
            return new JsonObject { ["$ref"] = _written[setting.Type] };
        }

        var isSection = SettingNames.IsSection(setting.Type);
        var schema = new JsonObject
        {
            ["description"] = setting.Description + setting.TimeLimits + (setting.NeedsRestart && !isSection ? " A change needs a restart." : ""),
        };
        if (isSection)
        {
            AddSection(schema, setting.Type, pointer, setting.NeedsRestart);
        }
        else if (SettingNames.KeyType(setting.Type) is { } key)
        {
            schema["type"] = "object";
            schema["additionalProperties"] = false;
            schema["properties"] = new JsonObject(key.GetFields(BindingFlags.Public | BindingFlags.Static).Select(name => KeyValuePair.Create(
                name.Name.ToLowerInvariant(),
                (JsonNode?)AddValue(new JsonObject { ["description"] = Summaries.Of(name) }, typeof(int), setting))));
        }
        else if (SettingNames.ElementType(setting.Type) is { } element)
        {
            schema["type"] = "array";
            var items = new JsonObject { ["description"] = setting.Description };
            schema["items"] = items;
            if (SettingNames.IsSection(element))
            {
                AddSection(items, element, pointer + "/items", setting.NeedsRestart);
            }
            else
            {
                AddValue(items, element, setting);
            }
        }
        else
        {
            AddValue(schema, setting.Type, setting);
            if (setting.Default is { } value)
            {
                schema["default"] = value switch
                {
                    bool flag => flag,
                    TimeSpan time => time.ToString("c", CultureInfo.InvariantCulture),
                    Enum word => word.ToString().ToLowerInvariant(),
                    string text => text,
                    _ => Convert.ToInt64(value, CultureInfo.InvariantCulture),
                };
            }
        }

        return schema;
    }

    private static JsonObject AddValue(JsonObject schema, Type type, Setting setting)
    {
        schema["type"] = type == typeof(bool) ? "boolean" : type == typeof(int) || type == typeof(long) ? "integer" : "string";
        if (setting.Words.Count > 0)
        {
            schema["enum"] = new JsonArray([.. setting.Words.Select(word => (JsonNode)word)]);
        }

        if ((type == typeof(TimeSpan) ? TimePattern : setting.Pattern) is { } pattern)
        {
            schema["pattern"] = pattern;
        }

        if (setting.Range is { } range && type != typeof(TimeSpan))
        {
            schema["minimum"] = Convert.ToInt64(range.Minimum, CultureInfo.InvariantCulture);
            if (range.Maximum is not double.PositiveInfinity)
            {
                schema["maximum"] = Convert.ToInt64(range.Maximum, CultureInfo.InvariantCulture);
            }
        }

        return schema;
    }
}
