using MailProxy.Proxy.History;

namespace MailProxy.Operations.Mail;

/// <param name="Mail">The oldest first.</param>
/// <param name="HasMore">True if older mail may match too.</param>
public sealed record MailAnswer(IReadOnlyList<MailLine> Mail, bool HasMore, IReadOnlyList<HistoryReach> Nodes, IReadOnlyList<UnansweredProxy> Unanswered)
    : Answer
{
    /// <summary>The beginning of the time that was searched; null for all that the proxies know.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The end of the time that was searched; null for now.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The refusals of that time that no search finds. They came in floods, and were for no known user.</summary>
    public long LeftOut { get; init; }

    /// <summary>The parts of that time for which a proxy cannot tell what mail it has seen.</summary>
    public IReadOnlyList<NodeGap> Gaps { get; init; } = [];

    internal TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Utc;

    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override IEnumerable<string> Losses => Gaps.Select(gap => gap.ToText("mail history", Zone));

    /// <summary>Says what was searched, and what the search cannot show.</summary>
    internal IEnumerable<string> Remarks()
    {
        string Time(DateTimeOffset? time, string open) => time is { } known ? OperatorZone.Format(known, Zone) : open;
        yield return $"Searched from {Time(Since, "the beginning")} until {Time(Until, "now")}.";
        if (LeftOut > 0)
        {
            yield return $"{(HasMore ? "At least " : "")}{LeftOut} refusals of that time are not in the history: they came in floods, for no known user.";
        }

        foreach (var node in Nodes)
        {
            yield return node.ToText(Zone);
        }
    }

    internal override string ToText()
    {
        var nothing = ExitCode == 0
            ? "No mail was found. Proxies that were removed from the cluster were not searched."
            : "No mail was found, but the search is incomplete: there may have been some.";
        List<string> lines = Mail.Count == 0 ? [nothing] : [.. Rows()];
        if (HasMore)
        {
            lines.Add("There may be more: give --until or a higher --limit.");
        }

        return string.Join('\n', lines.Concat(Remarks()));
    }

    // An answer is too long for a column, so it has a line of its own.
    private IEnumerable<string> Rows()
    {
        var table = new TextTable("TIME", "RESULT", "FROM", "TO", "STORE", "NODE");
        foreach (var (node, mail) in Mail)
        {
            table.Add(OperatorZone.Format(mail.Time, Zone), MailFates.NameOf(mail.Fate), mail.Sender, MailLine.RecipientOf(mail), mail.Store, node);
        }

        var rows = table.ToString().Split('\n');
        yield return rows[0];
        foreach (var (row, (_, mail)) in rows.Skip(1).Zip(Mail))
        {
            yield return row;
            foreach (var more in new[] { MailLine.AnswerOf(mail), MailLine.OriginOf(mail) }.Where(text => text.Length > 0))
            {
                yield return $"    {ControlCharacters.Escape(more)}";
            }
        }
    }
}

public sealed record MailLine(string Node, MailRecord Record)
{
    internal static string RecipientOf(MailRecord mail) =>
        mail.Mailbox.Length == 0 || mail.Mailbox == mail.Recipient ? mail.Recipient : $"{mail.Recipient} ({mail.Mailbox})";

    internal static string AnswerOf(MailRecord mail) => string.Join("; ", new[] { mail.Answer, mail.Detail }.Where(text => text.Length > 0));

    internal static string OriginOf(MailRecord mail) =>
        $"by {mail.Protocol} from {mail.Client}" + (mail.User.Length > 0 ? $", user {mail.User}" : "")
        + (mail.MessageId.Length > 0 ? $", Message-ID <{mail.MessageId}>" : "");
}

/// <param name="KnownSince">The time of the oldest record that was searched. Null if the proxy has none.</param>
public sealed record HistoryReach(string Node, bool HasHistory, DateTimeOffset? KnownSince)
{
    /// <summary>By how much the proxy's clock is ahead; negative if it is behind. Null unless it is off.</summary>
    public double? ClockSeconds { get; init; }

    /// <summary>False if the proxy's version does not know whether its history has gaps.</summary>
    public bool KnowsGaps { get; init; } = true;

    internal string ToText(TimeZoneInfo zone)
    {
        var reach = !HasHistory ? $"{Node} keeps no history: it has no History:Folder."
            : KnownSince is { } since ? $"{Node} knows the mail since {OperatorZone.Format(since, zone)}." : $"{Node} knows no mail yet.";
        reach = KnowsGaps ? reach : $"{reach} Its version cannot tell whether its history has gaps.";
        return ClockSeconds is { } off ? $"{reach} Its clock is {Status.ClockOffsets.Describe(off)}, and so are its times." : reach;
    }
}
