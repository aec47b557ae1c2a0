using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;

namespace MailProxy.Runtime;

/// <summary>Checks settings against their <c>[Range]</c> attributes. The same ranges appear in the schemas and in docs/settings.md.</summary>
public static class SettingRanges
{
    private static readonly (string Unit, TimeSpan Length)[] Units =
        [("d", TimeSpan.FromDays(1)), ("h", TimeSpan.FromHours(1)), ("m", TimeSpan.FromMinutes(1)), ("s", TimeSpan.FromSeconds(1))];

    /// <summary>
    /// Returns an error for each setting of a section that is out of range, in the form <c>SETTING: what to do</c>. Settings in nested sections are not
    /// checked.
    /// </summary>
    /// <param name="path">The path of the section; null if it is the whole configuration.</param>
    public static IEnumerable<string> Validate(object section, string? path = null) =>
        from property in section.GetType().GetProperties()
        from range in property.GetCustomAttributes<RangeAttribute>()
        from setting in Values(path is null ? property.Name : $"{path}:{property.Name}", property.GetValue(section))
        where !range.IsValid(setting.Value)
        select $"{setting.Path}: give a {(range.OperandType == typeof(TimeSpan) ? "time" : "number")} {Describe(range)}.";

    /// <summary>Describes a range in words, such as <c>from 1 to 64</c>.</summary>
    public static string Describe(RangeAttribute range)
    {
        // The attribute has its limits as text, and converts them to times only when it is first used.
        _ = range.IsValid(null);
        return range.MinimumIsExclusive ? $"above {Text(range.Minimum)} and up to {Text(range.Maximum)}"
            : range.Maximum is double.PositiveInfinity ? $"of {Text(range.Minimum)} or more"
            : $"from {Text(range.Minimum)} to {Text(range.Maximum)}";
    }

    /// <summary>Formats a value for a configuration file. Times get the largest unit that gives a whole number: <c>90s</c>, but <c>2m</c>.</summary>
    public static string Text(object value) => value switch
    {
        TimeSpan time when time == TimeSpan.Zero => "0",
        TimeSpan time => Array.Find(Units, unit => time.Ticks % unit.Length.Ticks == 0) is { Unit: { } name, Length: var length }
            ? $"{time.Ticks / length.Ticks}{name}"
            : $"{time.TotalMilliseconds.ToString(CultureInfo.InvariantCulture)}ms",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static IEnumerable<(string Path, object? Value)> Values(string path, object? value) =>
        value is IDictionary entries ? entries.Keys.Cast<object>().Select(key => ($"{path}:{key}", entries[key])) : [(path, value)];
}
