using System.Text.Json.Serialization;
using MailProxy.Operations.Mail;
using MailProxy.Proxy.History;

namespace MailProxy.Operations.Audit;

/// <param name="Operator">It has <c>(own token)</c> if a token has proven the name. Otherwise the operator has given it.</param>
public sealed record AuditLine(DateTimeOffset Time, string Node, string Operator, string? Client, string Command, string Result)
{
    internal const string Search = "mail";

    /// <summary>Set in a line that stands for missing ones. An older version shows such a line like any other.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal RecordGap? Gap { get; init; }

    /// <param name="time">The line's place among the others: the end of the gap.</param>
    internal static AuditLine Of(RecordGap gap, string node, DateTimeOffset time) =>
        new(time, node, "-", null, "(lines may be missing here)", NodeGap.ReasonOf(gap.Cause, gap.Count)) { Gap = gap };

    /// <summary>Returns the last lines, and the gaps among them. If there are too few lines, returns all gaps.</summary>
    internal static List<AuditLine> Newest(IEnumerable<AuditLine> lines, int limit)
    {
        var newest = new List<AuditLine>();
        foreach (var line in lines.Reverse().TakeWhile(_ => limit > 0))
        {
            newest.Add(line);
            limit -= line.Gap is null ? 1 : 0;
        }

        newest.Reverse();
        return newest;
    }

    /// <summary>Returns the line for somebody who may not learn whose mail was searched.</summary>
    internal AuditLine ForReader() => Command.Split(' ')[0] == Search ? this with { Command = Search } : this;
}
