using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace MailProxy.Nodes.Configuration;

/// <summary>
/// Replaces <c>${NAME}</c> in a setting by the environment variable NAME. Nodes that differ only in a name or path can therefore share a file.
/// </summary>
public static partial class EnvironmentReferences
{
    /// <summary>Replaces the references in all settings. Adds an error for each variable that is not set.</summary>
    public static void Expand(IConfigurationRoot root, List<string> errors)
    {
        foreach (var (key, value) in root.AsEnumerable().ToList())
        {
            if (value?.Contains("${", StringComparison.Ordinal) == true)
            {
                root[key] = Reference().Replace(value, match => ValueOf(match.Groups[1].Value, key, errors));
            }
        }
    }

    private static string ValueOf(string name, string key, List<string> errors)
    {
        if (Environment.GetEnvironmentVariable(name) is { } value)
        {
            return value;
        }

        errors.Add($"{key}: the environment variable {name} is not set.");
        return "";
    }

    [GeneratedRegex(@"\$\{([A-Za-z_][A-Za-z0-9_]*)\}")]
    private static partial Regex Reference();
}
