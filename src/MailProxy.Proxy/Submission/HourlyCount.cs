namespace MailProxy.Proxy.Submission;

/// <summary>
/// Estimates the number of events in the last 60 minutes. The estimate includes all events of the current clock hour, and a part of the events of the previous
/// clock hour. At 10:15, three quarters of the events between 9:00 and 10:00 count. The estimate is exact if the events were spread evenly.
/// </summary>
/// <param name="Hour">The current clock hour, as the number of hours since 1970.</param>
/// <param name="Before">The number of events in the previous clock hour.</param>
internal readonly record struct HourlyCount(long Hour, int Count, int Before)
{
    public const int Seconds = 3_600;

    public HourlyCount At(DateTimeOffset now)
    {
        var hour = now.ToUnixTimeSeconds() / Seconds;
        return hour == Hour ? this : hour == Hour + 1 ? new(hour, 0, Count) : new(hour, 0, 0);
    }

    /// <summary>Estimates the number of events in the last 60 minutes. Call <see cref="At"/> first, so that <see cref="Hour"/> is the current hour.</summary>
    public double Within(DateTimeOffset now) => Count + (Before * (1 - (now.ToUnixTimeSeconds() % Seconds / (double)Seconds)));

    public HourlyCount Next() => this with { Count = Count + 1 };

    /// <summary>Removes an event that was counted in the given hour. Does nothing unless that hour is the current or the previous clock hour.</summary>
    public HourlyCount Back(long hour) =>
        hour == Hour ? this with { Count = Math.Max(0, Count - 1) } : hour == Hour - 1 ? this with { Before = Math.Max(0, Before - 1) } : this;
}
