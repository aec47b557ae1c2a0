using MimeKit.Utils;

namespace MailProxy.Store.Imap.Search;

/// <summary>
/// The search keys BEFORE, ON and SINCE, and their variants such as SENTBEFORE and SAVEDBEFORE. Only the day is compared: time of day and zone are ignored
/// (RFC 9051 6.4.4).
/// </summary>
internal static class SearchDateKeys
{
    public static SearchKey Of(string name, DateOnly date)
    {
        Func<DateTimeOffset, bool> test = name switch
        {
            "BEFORE" or "SENTBEFORE" or "SAVEDBEFORE" => there => DateOnly.FromDateTime(there.DateTime) < date,
            "ON" or "SENTON" or "SAVEDON" => there => DateOnly.FromDateTime(there.DateTime) == date,
            _ => there => DateOnly.FromDateTime(there.DateTime) >= date,
        };
        if (!name.StartsWith("SENT", StringComparison.Ordinal))
        {
            var isSaved = name.StartsWith("SAVED", StringComparison.Ordinal);
            return SearchKey.OnEntry(target => test(isSaved ? target.Entry.SaveDate : target.Entry.InternalDate));
        }

        // If a message has no valid Date field, the time of its arrival counts as the time of sending (RFC 5256 2.2).
        var arrived = SearchKey.And([SearchKey.OnEntry(target => test(target.Entry.InternalDate)), SearchKey.OnEnvelope(envelope => Sent(envelope) is null)]);
        return SearchKey.Or(SearchKey.OnEnvelope(envelope => Sent(envelope) is { } sent && test(sent)), arrived);
    }

    public static DateTimeOffset? Sent(ReadOnlySpan<byte> envelope) =>
        Envelope.Text(envelope, EnvelopeField.Date) is { } sent && DateUtils.TryParse(sent, out var time) ? time : null;
}
