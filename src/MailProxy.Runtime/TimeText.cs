using System.Globalization;
using System.Text.RegularExpressions;

namespace MailProxy.Runtime;

/// <summary>Reads times as people write them, such as <c>30s</c>, <c>5m</c> and <c>1h30m</c>, and .NET's <c>d.hh:mm:ss</c>.</summary>
public static partial class TimeText
{
    public const string Examples = "30s, 5m, 1h or 00:00:30";

    /// <param name="warning">An explanation of the text if people often misunderstand it, otherwise null.</param>
    public static bool TryRead(string text, out TimeSpan time, out string? warning)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = text.Trim();
        warning = null;
        if (TryReadUnits(text, out time))
        {
            return true;
        }

        if (!TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out time))
        {
            return false;
        }

        warning = time == TimeSpan.Zero ? null : text.Split(':') switch
        {
            [var days] => $"'{text}' means {days} days; write {days}d for that, {days}s for seconds.",
            [var hours, var minutes] => string.Create(
                CultureInfo.InvariantCulture,
                $"'{text}' means {time.TotalMinutes:0} minutes; write {hours}:{minutes}:00 for that, {time.TotalMinutes:0}s for seconds."),

            // If the first number is 24 or more, .NET takes it for days, not hours.
            [var days, _, _] when int.TryParse(days, NumberStyles.None, CultureInfo.InvariantCulture, out var first) && first >= 24 =>
                $"'{text}' means {days} days; write {days}d for that, {days}h for hours.",
            _ => null,
        };
        return true;
    }

    /// <summary>Reads only numbers with units, such as <c>90min</c> or <c>1h30m</c>.</summary>
    public static bool TryReadUnits(string? text, out TimeSpan time)
    {
        var match = WithUnits().Match(text ?? "");
        var ticks = 0m;
        foreach (var (number, unit) in match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures))
        {
            ticks += decimal.Parse(number.ValueSpan, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture) * TicksOf(unit.Value);
            if (ticks > TimeSpan.MaxValue.Ticks)
            {
                break;
            }
        }

        var isInRange = match.Success && ticks <= TimeSpan.MaxValue.Ticks;
        time = isInRange ? TimeSpan.FromTicks((long)ticks) : default;
        return isInRange;
    }

    private static long TicksOf(string unit) => unit.ToUpperInvariant() switch
    {
        "MS" => TimeSpan.TicksPerMillisecond,
        "S" or "SEC" => TimeSpan.TicksPerSecond,
        "M" or "MIN" => TimeSpan.TicksPerMinute,
        "H" => TimeSpan.TicksPerHour,
        _ => TimeSpan.TicksPerDay,
    };

    [GeneratedRegex(@"^(?:(?<number>[0-9]{1,15}(?:\.[0-9]{1,7})?) ?(?<unit>ms|sec|s|min|m|h|d) ?)+$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex WithUnits();
}
