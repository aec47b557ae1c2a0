namespace MailProxy.Operations.Mail;

public sealed record MailRequest : Request<MailAnswer>
{
    internal const int Most = 10_000;

    [Option("A recipient, a user whom an alias leads to, or @DOMAIN.", Placeholder = "ADDRESS")]
    public string? To { get; init; }

    [Option("A sender, the user who logged in to send, or @DOMAIN.", Placeholder = "ADDRESS")]
    public string? From { get; init; }

    [Option("The Message-ID, or the id that a proxy gave in its answer.")]
    public string? MessageId { get; init; }

    [Option("An age such as 30m, 2h or 7d, or a time such as 03:00 or 2027-03-01T03:00Z.", Placeholder = "TIME")]
    public string? Since { get; init; }

    [Option("An age or a time, as for --since.", Placeholder = "TIME")]
    public string? Until { get; init; }

    [Option("The newest recipients at most.", Min = 1, Max = Most)]
    public int Limit { get; init; } = 100;

    /// <summary>Returns null for a text that is neither. A time without a zone is local, and one without a date is the latest such time.</summary>
    internal static DateTimeOffset? TimeOf(string? text, DateTimeOffset now)
    {
        if (AgeOf(text) is { } age)
        {
            return now - age;
        }

        return !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var time) ? null
            : time > now && text!.IndexOf(':', StringComparison.Ordinal) is 1 or 2 ? time.AddDays(-1) : time;
    }

    internal override string? Problem() =>
        Array.Find([Since, Until], text => text is not null && TimeOf(text, DateTimeOffset.UtcNow) is null) is { } wrong
            ? $"'{wrong}' is neither an age such as 2h, nor a time such as 03:00 or 2027-03-01T03:00Z."
        : Array.Exists([To, From, MessageId], text => text?.Length > 320) ? "An address or id has at most 320 characters." : null;
}
