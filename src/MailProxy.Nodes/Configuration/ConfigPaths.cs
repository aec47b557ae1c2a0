using System.Collections;
using MailProxy.Nodes.Systemd;

namespace MailProxy.Nodes.Configuration;

/// <summary>
/// Makes relative file names in a configuration absolute. They are resolved against the folder of the configuration file, not against the working directory.
/// </summary>
public static class ConfigPaths
{
    private static readonly string[] Suffixes = ["File", "Path", "Certificate", "Key", "Keys", "Authorities", "Data", "Folder"];

    /// <summary>
    /// Makes file names absolute in a section and in the sections below it. Settings with file names are recognized by the end of their name, for example
    /// <c>File</c> in <c>TokenFile</c>.
    /// </summary>
    public static void Resolve(object options, string folder)
    {
        foreach (var property in options.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (property.GetIndexParameters().Length > 0)
            {
                continue;
            }

            if (property.PropertyType == typeof(string))
            {
                if (property.CanWrite && property.GetValue(options) is string value && NamesFile(property.Name))
                {
                    property.SetValue(options, value.Length > 0 ? Credentials.Find(value) ?? Path.GetFullPath(value, folder) : EmptyValue(property));
                }
            }
            else if (property.PropertyType.IsGenericType && property.GetValue(options) is IEnumerable list)
            {
                foreach (var element in list)
                {
                    if (element is not null and not string && SettingNames.IsSection(element.GetType()))
                    {
                        Resolve(element, folder);
                    }
                }
            }
            else if (SettingNames.IsSection(property.PropertyType) && property.GetValue(options) is { } nested)
            {
                Resolve(nested, folder);
            }
        }
    }

    /// <param name="setting">The name or path of a setting whose value is a text.</param>
    public static bool NamesFile(string setting, StringComparison comparison = StringComparison.Ordinal) =>
        Suffixes.Any(suffix => setting.EndsWith(suffix, comparison));

    // Template tools write an empty string for "no file". If the option's type allows null, the empty string becomes null.
    private static string? EmptyValue(PropertyInfo property) =>
        new NullabilityInfoContext().Create(property).WriteState == NullabilityState.Nullable ? null : "";
}
