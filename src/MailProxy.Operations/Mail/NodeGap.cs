using MailProxy.Proxy.History;

namespace MailProxy.Operations.Mail;

/// <summary>A <see cref="RecordGap"/> in the answer of <c>mail</c> or <c>audit</c>.</summary>
/// <param name="From">Null if the gap reaches back to the beginning.</param>
/// <param name="Until">Null if the gap lasts until now.</param>
/// <param name="Count">The number of missing records, if it is known.</param>
public sealed record NodeGap(string Node, GapCause Cause, DateTimeOffset? From, DateTimeOffset? Until, long? Count, string Detail)
{
    internal static NodeGap Of(string node, RecordGap gap) => new(node, gap.Cause, gap.From, gap.Until, gap.Count, gap.Detail);

    internal static string ReasonOf(GapCause cause, long? count) => cause switch
    {
        GapCause.Dropped => $"{count} records were dropped, because the disk did not take them in time",
        GapCause.Interrupted => "the proxy crashed, or stopped before the disk took its last records",
        GapCause.Unwritten => "the disk has not taken the records yet",
        GapCause.Damaged => "a file is damaged",
        GapCause.Unreadable => "a file cannot be read",
        GapCause.Deleted => "the files were deleted, by hand or for History:MaxOctets",
        GapCause.NotKept => "the proxy keeps no file of it",
        _ => "the search has not reached the older files",
    };

    /// <param name="records">Their name, such as <c>audit</c>.</param>
    internal string ToText(string records, TimeZoneInfo zone)
    {
        var from = From is { } beginning ? OperatorZone.Format(beginning, zone) : "the beginning";
        var until = Until is { } end ? OperatorZone.Format(end, zone) : "now";
        var detail = Detail.Length == 0 ? "" : $" ({Detail.TrimEnd('.')})";
        var caveat = Cause == GapCause.Interrupted ? " After a crash, it may lack its last lines too, so search the stores' logs as well." : "";
        return $"The {records} of {Node} has a gap from {from} until {until}: {ReasonOf(Cause, Count)}{detail}. "
            + $"Search that proxy's log for this time.{caveat}";
    }
}
