using MailProxy.Operations.Diagnostics;
using MailProxy.Proxy.History;

namespace MailProxy.Operations.Mail;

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

        var found = Mail.Count == 0 ? "No mail was found. Proxies that do not run were not searched." : table.ToString();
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
