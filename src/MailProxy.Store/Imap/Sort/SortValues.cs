using MailProxy.Store.Imap.Search;

namespace MailProxy.Store.Imap.Sort;

/// <summary>The values by which messages are sorted (RFC 5256 3, RFC 5957). Texts compare as in i;unicode-casemap (RFC 5051).</summary>
internal static class SortValues
{
    public static bool IsKey(string name) => name is "ARRIVAL" or "SIZE" or "DATE" or "SUBJECT" or "FROM" or "TO" or "CC" or "DISPLAYFROM" or "DISPLAYTO";

    /// <summary>Returns a function that compares two of the given messages, identified by their positions in <paramref name="indexes"/>.</summary>
    public static Comparison<int> Read(ImapSession session, List<int> indexes, string key)
    {
        var selected = session.Selected!;
        if (key is "ARRIVAL" or "SIZE" or "DATE")
        {
            var numbers = key == "DATE" ? SentDates(session, indexes)
                : [.. indexes.Select(index => key == "SIZE" ? selected[index].Size : selected[index].InternalDate.ToUnixTimeSeconds())];
            return (one, other) => numbers[one].CompareTo(numbers[other]);
        }

        var texts = FromEnvelopes(session, indexes, envelope => Text(envelope, key));
        return (one, other) => string.CompareOrdinal(texts[one] ?? "", texts[other] ?? "");
    }

    /// <summary>Returns when the messages were sent, in seconds since 1970. Without a valid Date field, the time of arrival counts (RFC 5256 2.2).</summary>
    public static long[] SentDates(ImapSession session, List<int> indexes) =>
    [
        .. FromEnvelopes(session, indexes, envelope => SearchDateKeys.Sent(envelope)?.ToUnixTimeSeconds())
            .Select((sent, position) => sent ?? session.Selected![indexes[position]].InternalDate.ToUnixTimeSeconds()),
    ];

    public static BaseSubject Subject(ReadOnlySpan<byte> envelope) => BaseSubject.Of(Fold(Envelope.Text(envelope, EnvelopeField.Subject)));

    /// <summary>Returns one value for each message. A message that is gone gets the default value.</summary>
    public static T?[] FromEnvelopes<T>(ImapSession session, List<int> indexes, Func<ReadOnlySpan<byte>, T> read)
    {
        var (values, done) = (new T?[indexes.Count], 0);
        foreach (var window in SearchWindow.Split(session, indexes))
        {
            window.ReadEnvelopes((position, envelope) => values[done + position] = read(envelope));
            done += window.Indexes.Length;
        }

        return values;
    }

    private static string Text(ReadOnlySpan<byte> envelope, string key)
    {
        if (key == "SUBJECT")
        {
            return Subject(envelope).Text;
        }

        var field = key == "CC" ? EnvelopeField.Cc : key is "TO" or "DISPLAYTO" ? EnvelopeField.To : EnvelopeField.From;
        var first = Envelope.Addresses(envelope, field).FirstOrDefault();
        return key is not ("DISPLAYFROM" or "DISPLAYTO") ? Fold(first.Mailbox)
            : Fold(first.Name) is { Length: > 0 } name ? name
            : Fold(string.IsNullOrEmpty(first.Host) ? first.Mailbox : $"{first.Mailbox}@{first.Host}");
    }

    private static string Fold(string? octets) => CanonicalDecomposition.Of(EncodedWords.Decode(octets)).ToUpperInvariant();
}
