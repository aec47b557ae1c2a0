using System.Security.Cryptography;
using MailProxy.Operations.Diagnostics;

namespace MailProxy.Operations.Mail;

public sealed record SendersRequest : Request<SendersAnswer>
{
    internal const int Most = 1_000;

    [Option("Users at most.", Min = 1, Max = Most)]
    public int Limit { get; init; } = 20;
}

/// <param name="Senders">The busiest first.</param>
public sealed record SendersAnswer(IReadOnlyList<SenderLine> Senders, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    /// <summary>Adds the counts of several proxies.</summary>
    internal static IEnumerable<SenderLine> Add(IEnumerable<SenderLine> lines) => lines.GroupBy(line => line.User)
        .Select(same => same.MaxBy(line => line.Last)! with { Recipients = same.Sum(line => line.Recipients), Since = same.Min(line => line.Since) })
        .OrderByDescending(line => line.Recipients);

    internal override string ToText()
    {
        var table = new TextTable("USER", "RECIPIENTS", "LAST", "CLIENT", "CODE", "STATE");
        Senders.ToList().ForEach(line => table.Add(line.User, $"{line.Recipients}", Diagnosis.Time(line.Last), line.Client, line.Code, line.IsLocked ? "locked" : null));
        return Senders.Count == 0 ? "Nobody has sent to another domain through a proxy's relay in the last hour." : table.ToString();
    }
}

/// <param name="Recipients">In other domains, in the last hour, also those who were refused.</param>
/// <param name="Client">The address from which the user sent last.</param>
/// <param name="Code">Stands for the user in metrics and alerts. It has only 16 bits, so it does not reveal the name.</param>
public sealed record SenderLine(string User, int Recipients, DateTimeOffset Since, DateTimeOffset Last, string? Client, string Code, bool IsLocked)
{
    internal static SenderLine Of(BusySender sender, bool isLocked) => new(
        sender.User, sender.Recipients, sender.Since, sender.Last, sender.Client,
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(sender.User)), 0, 2), isLocked);
}
