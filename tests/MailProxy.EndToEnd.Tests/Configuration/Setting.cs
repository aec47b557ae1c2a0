using System.ComponentModel.DataAnnotations;
using System.Reflection;
using MailProxy.Configuration;
using MailProxy.Configuration.Reading;
using MailProxy.Routing;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>What the option types say of one setting, for the schemas and for docs/settings.md.</summary>
/// <param name="Words">The values that it takes, or that the entries of a list take; empty: any.</param>
internal sealed record Setting(
    string Name, Type Type, string Description, object? Default, RangeAttribute? Range, IReadOnlyList<string> Words, string? Pattern, bool IsRequired,
    bool NeedsRestart)
{
    /// <summary>The settings of a section, those of its base class first.</summary>
    /// <param name="section">Its options.</param>
    /// <param name="needsRestart">The whole section does.</param>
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
                // A default out of range stands for "must be set".
                SettingNames.IsValue(type) && range?.IsValid(value) != false ? value : null,
                range,
                type.IsEnum ? NamesOf(type) : [.. property.GetCustomAttribute<AllowedValuesAttribute>()?.Values.Cast<string>() ?? []],
                property.GetCustomAttribute<RegularExpressionAttribute>()?.Pattern,
                property.IsDefined(typeof(RequiredAttribute)),
                needsRestart || property.IsDefined(typeof(RestartOnlyAttribute)));
    }

    /// <summary>The names of an enum as configuration files have them.</summary>
    public static IReadOnlyList<string> NamesOf(Type type) => [.. Enum.GetNames(type).Select(name => name.ToLowerInvariant())];

    /// <summary>The limits of a time as a sentence; empty: there are none. Of numbers the schema has them in fields of their own.</summary>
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
