using System.ComponentModel.DataAnnotations;
using System.Reflection;
using MailProxy.Configuration;
using MailProxy.Nodes.Configuration.Reading;
using MailProxy.Routing;
using MailProxy.Runtime;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>The description of one setting, taken from the option classes. It is used for the JSON schemas and for docs/settings.md.</summary>
/// <param name="Words">The allowed values of the setting or of its list entries. Empty if any value is allowed.</param>
internal sealed record Setting(
    string Name, Type Type, string Description, object? Default, RangeAttribute? Range, IReadOnlyList<string> Words, string? Pattern, bool IsRequired,
    bool NeedsRestart)
{
    /// <summary>Returns the settings of a section, starting with those of its base class.</summary>
    /// <param name="section">The section's option class.</param>
    /// <param name="needsRestart">True if every setting of the section needs a restart.</param>
    public static IEnumerable<Setting> Of(Type section, bool needsRestart)
    {
        var defaults = Activator.CreateInstance(section);
        return
            from property in SettingNames.Of(section)
            orderby Depth(property)
            let type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType
            let range = property.GetCustomAttribute<RangeAttribute>()
            let value = property.GetValue(defaults)
            select new Setting(
                property.Name,
                type,
                Summaries.Of(property),
                // If the property's initial value is outside the allowed range, the setting has no default and is required.
                SettingNames.IsValue(type) && range?.IsValid(value) != false ? value : null,
                range,
                type.IsEnum ? NamesOf(type) : [.. property.GetCustomAttribute<AllowedValuesAttribute>()?.Values.Cast<string>() ?? []],
                property.GetCustomAttribute<RegularExpressionAttribute>()?.Pattern,
                property.IsDefined(typeof(RequiredAttribute)),
                (needsRestart && !property.IsDefined(typeof(AppliedAtReloadAttribute))) || property.IsDefined(typeof(RestartOnlyAttribute)));
    }

    /// <summary>The names of an enum's members, as they are written in configuration files.</summary>
    public static IReadOnlyList<string> NamesOf(Type type) => [.. Enum.GetNames(type).Select(name => name.ToLowerInvariant())];

    /// <summary>The limits of a duration as a sentence, or empty if there are none. For numbers, the schema has separate fields for the limits.</summary>
    public string TimeLimits => Type == typeof(TimeSpan) && Range is not null && SettingRanges.Describe(Range) is var limits
        ? $" {char.ToUpperInvariant(limits[0])}{limits[1..]}."
        : "";

    private static int Depth(PropertyInfo property)
    {
        var depth = 0;
        for (var type = property.GetMethod!.GetBaseDefinition().DeclaringType; type is not null; type = type.BaseType)
        {
            depth++;
        }

        return depth;
    }
}
