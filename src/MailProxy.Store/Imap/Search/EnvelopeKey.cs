using System.Runtime.CompilerServices;

namespace MailProxy.Store.Imap.Search;

/// <summary>Searches one field of the stored ENVELOPE for a text, without opening the message.</summary>
internal sealed class EnvelopeKey
{
    private readonly EnvelopeField _field;
    private readonly string _wanted;

    // A quick pre-filter: the three longest runs of ASCII letters and digits in the search text. A field can match only if it contains all these runs, or has
    // encoded text.
    private readonly SearchValues<string>[] _words;

    public EnvelopeKey(EnvelopeField field, string wanted)
    {
        (_field, _wanted) = (field, wanted);
        var words = string.Concat(wanted.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : ' ')).Split(' ');
        _words = [.. words.OrderByDescending(word => word.Length).Take(3).Select(word => SearchValues.Create([word], StringComparison.OrdinalIgnoreCase))];
    }

    /// <summary>
    /// Returns the ENVELOPE field for a header field's name. Returns null if ENVELOPE has no such field, or if the value in ENVELOPE may differ from the value
    /// in the header.
    /// </summary>
    public static EnvelopeField? FieldOf(string name) => name.ToUpperInvariant() switch
    {
        "SUBJECT" => EnvelopeField.Subject,
        "FROM" => EnvelopeField.From,
        "TO" => EnvelopeField.To,
        "CC" => EnvelopeField.Cc,
        "BCC" => EnvelopeField.Bcc,
        "IN-REPLY-TO" => EnvelopeField.InReplyTo,
        "MESSAGE-ID" => EnvelopeField.MessageId,
        _ => null,
    };

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Matches(ReadOnlySpan<byte> envelope)
    {
        // Locating a field that comes after From in the envelope is slow. So the pre-filter first looks for the search words in the whole envelope.
        if ((_field > EnvelopeField.From && Lacks(envelope)) || Lacks(Envelope.Raw(envelope, _field)))
        {
            return false;
        }

        var text = _field is >= EnvelopeField.From and <= EnvelopeField.Bcc
            ? SearchTextKeys.Text(Envelope.Addresses(envelope, _field))
            : NStringWriter.JoinSpace(SearchTextKeys.Decode(Envelope.Text(envelope, _field)));
        return CanonicalDecomposition.Of(text).Contains(_wanted, StringComparison.OrdinalIgnoreCase);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Lacks(ReadOnlySpan<byte> field)
    {
        Span<char> text = stackalloc char[Math.Min(field.Length, 1_024)];
        if (Ascii.ToUtf16(field, text, out _) != OperationStatus.Done || field.IndexOf("=?"u8) >= 0)
        {
            return false;
        }

        foreach (var word in _words)
        {
            if (!text.ContainsAny(word))
            {
                return true;
            }
        }

        return false;
    }
}
