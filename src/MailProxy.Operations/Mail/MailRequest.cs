using MailProxy.Operations.Diagnostics;
using MailProxy.Proxy.History;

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
        if (text is [.. var digits, 's' or 'm' or 'h' or 'd'] && ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            return now.AddSeconds(-(double)count * text[^1] switch { 's' => 1, 'm' => 60, 'h' => 3_600, _ => 86_400 });
        }

        return !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var time) ? null
            : time > now && text!.IndexOf(':', StringComparison.Ordinal) is 1 or 2 ? time.AddDays(-1) : time;
    }

    internal override string? Problem() =>
        Array.Find([Since, Until], text => text is not null && TimeOf(text, DateTimeOffset.UtcNow) is null) is { } wrong
            ? $"'{wrong}' is neither an age such as 2h, nor a time such as 03:00 or 2027-03-01T03:00Z."
        : Array.Exists([To, From, MessageId], text => text?.Length > 320) ? "An address or id has at most 320 characters." : null;
}

/// <param name="Mail">The oldest first.</param>
/// <param name="HasMore">True if older mail may match too.</param>
public sealed record MailAnswer(IReadOnlyList<MailLine> Mail, bool HasMore, IReadOnlyList<HistoryReach> Nodes, IReadOnlyList<UnansweredProxy> Unanswered)
    : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        var table = new TextTable("TIME", "FATE", "FROM", "TO", "STORE", "MESSAGE-ID", "NODE", "USER", "ANSWER");
        foreach (var (node, mail) in Mail)
        {
            table.Add(
                Diagnosis.Time(mail.Time), MailFates.NameOf(mail.Fate), mail.Sender, MailLine.RecipientOf(mail), mail.Store, mail.MessageId, node, mail.User,
                MailLine.AnswerOf(mail));
        }

        var found = Mail.Count == 0 ? "No mail was found." : table.ToString();
        return string.Join('\n', [found, .. HasMore ? ["There may be more: give --until or a higher --limit."] : Array.Empty<string>(), .. Nodes.Select(node => node.ToText())]);
    }
}

public sealed record MailLine(string Node, MailRecord Record)
{
    internal static string RecipientOf(MailRecord mail) =>
        mail.Mailbox.Length == 0 || mail.Mailbox == mail.Recipient ? mail.Recipient : $"{mail.Recipient} ({mail.Mailbox})";

    internal static string AnswerOf(MailRecord mail) => string.Join("; ", new[] { mail.Answer, mail.Detail }.Where(text => text.Length > 0));
}

/// <param name="KnownSince">The time of the oldest record that was searched. Null if the proxy has none.</param>
public sealed record HistoryReach(string Node, bool HasHistory, DateTimeOffset? KnownSince)
{
    internal string ToText() => !HasHistory ? $"{Node} keeps no history: it has no History:Folder."
        : KnownSince is { } since ? $"{Node} knows the mail since {Diagnosis.Time(since)}." : $"{Node} knows no mail yet.";
}
