namespace MailProxy.Moves.Bulk;

/// <summary>The hours of each day, in UTC, in which moves may begin. A window may span midnight.</summary>
internal sealed record TimeWindow(TimeOnly From, TimeOnly To)
{
    /// <summary>Reads a text such as <c>22:00-05:30</c>. Returns null for any other.</summary>
    public static TimeWindow? Parse(string text) =>
        text.Split('-') is [var first, var second] && Read(first) is { } from && Read(second) is { } to && from != to ? new(from, to) : null;

    /// <summary>Returns how long the window stays open; zero if it is closed.</summary>
    public TimeSpan Left(DateTimeOffset now) => TimeOnly.FromDateTime(now.UtcDateTime) is var time && time.IsBetween(From, To) ? To - time : TimeSpan.Zero;

    private static TimeOnly? Read(string text) =>
        TimeOnly.TryParseExact(text, "H:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;
}
