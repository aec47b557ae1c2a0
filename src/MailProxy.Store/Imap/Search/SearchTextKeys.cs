using static MailProxy.Store.Mime.EncodedWords;

namespace MailProxy.Store.Imap.Search;

/// <summary>Search keys that look at decoded text and ignore case (RFC 3501 6.4.4).</summary>
internal static class SearchTextKeys
{
    private static readonly SearchValues<char> Specials = SearchValues.Create("()<>[]:;@\\,\"");

    /// <summary>True if the search key takes one string as its argument.</summary>
    public static bool IsText(string name) => name is "BCC" or "CC" or "FROM" or "SUBJECT" or "TO" or "BODY" or "TEXT";

    public static SearchKey Of(string name, string text)
    {
        var wanted = new SearchTerm(text);
        return name switch
        {
            "BODY" => new(3, target => target.BodyContainsAsync(wanted)),
            "TEXT" => new(3, async target => await target.FieldsContainAsync(wanted) || await target.BodyContainsAsync(wanted)),
            _ => Header(name, text),
        };
    }

    /// <summary>Returns the condition of the search key HEADER: the field contains the text. If the text is empty, the field need only exist.</summary>
    public static SearchKey Header(string field, string text)
    {
        var wanted = new SearchTerm(text);
        return text.Length > 0 && EnvelopeKey.FieldOf(field) is { } shown
            ? SearchKey.OnEnvelope(new EnvelopeKey(shown, wanted))
            : new(2, target => target.FieldContainsAsync(field, wanted));
    }

    public static string Text(IEnumerable<HeaderAddress> addresses) => string.Join(", ", addresses.Select(Text));

    /// <summary>Returns a field's value as it is searched. Addresses are as ENVELOPE shows them (RFC 3501 6.4.4), without comments.</summary>
    public static string Value(HeaderField field) => CanonicalDecomposition.Of(
        field.Id is HeaderId.From or HeaderId.Sender or HeaderId.ReplyTo or HeaderId.To or HeaderId.Cc or HeaderId.Bcc
            ? Text(AddressListReader.Read(field.Unfolded))
            : NStringWriter.JoinSpace(field.Text));

    private static string Text(HeaderAddress address)
    {
        if (address.Host is null)
        {
            return Decode(address.Mailbox) + ":";
        }

        var name = NStringWriter.JoinSpace(Decode(address.Name));
        var shown = name.AsSpan().ContainsAny(Specials) ? $"\"{name}\"" : name;
        return $"{shown} <{(address.Route is null ? "" : address.Route + ":")}{Decode(address.Mailbox)}@{Decode(address.Host)}>";
    }
}
