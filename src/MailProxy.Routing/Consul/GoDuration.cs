namespace MailProxy.Routing.Consul;

/// <summary>Reads and writes durations in Go's notation, e.g. <c>15s</c>, <c>1m30s</c>, <c>250ms</c> or <c>1.5h</c>.</summary>
internal static class GoDuration
{
    /// <summary>Writes a duration in seconds or milliseconds. Fractions of a millisecond are lost.</summary>
    public static string Format(TimeSpan value)
    {
        var milliseconds = (long)value.TotalMilliseconds;
        return milliseconds % 1000 == 0
            ? (milliseconds / 1000).ToString(CultureInfo.InvariantCulture) + "s"
            : milliseconds.ToString(CultureInfo.InvariantCulture) + "ms";
    }

    /// <summary>Reads a duration that is not negative.</summary>
    public static bool TryParse(string? text, out TimeSpan value) => TimeText.TryReadUnits(text, out value) || text == "0";
}
