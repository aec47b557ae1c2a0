using System.Runtime.CompilerServices;

namespace MailProxy.Store.Imap.Search;

/// <summary>Searches one field of the stored ENVELOPE for any of some texts, without opening the message.</summary>
internal sealed class EnvelopeKey
{
    // A quick pre-filter: the three longest runs of ASCII letters and digits in each term. A field can match a term only if it contains all these runs, or has
    // encoded text.
    private readonly (SearchTerm Term, SearchValues<string>[] Words)[] _terms;
    private readonly EnvelopeField _field;

    public EnvelopeKey(EnvelopeField field, SearchTerm term)
    {
        var words = string.Concat(term.Text.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : ' ')).Split(' ');
        var longest = words.OrderByDescending(word => word.Length).Take(3);
        (_field, _terms) = (field, [(term, [.. longest.Select(word => SearchValues.Create([word], StringComparison.OrdinalIgnoreCase))])]);
    }

    /// <summary>Joins keys for the same field into one that matches if any of them does. The field is then read and decoded only once.</summary>
    public EnvelopeKey(IGrouping<EnvelopeField, EnvelopeKey> keys) => (_field, _terms) = (keys.Key, [.. keys.SelectMany(key => key._terms)]);

    public EnvelopeField Field => _field;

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
            : NStringWriter.JoinSpace(EncodedWords.Decode(Envelope.Text(envelope, _field)));
        text = CanonicalDecomposition.Of(text);
        foreach (var (term, _) in _terms)
        {
            if (term.IsIn(text))
            {
                return true;
            }
        }

        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Lacks(ReadOnlySpan<byte> field)
    {
        Span<char> text = stackalloc char[Math.Min(field.Length, 1_024)];
        if (Ascii.ToUtf16(field, text, out _) != OperationStatus.Done || field.IndexOf("=?"u8) >= 0)
        {
            return false;
        }

        foreach (var (_, words) in _terms)
        {
            var found = 0;
            while (found < words.Length && text.ContainsAny(words[found]))
            {
                found++;
            }

            if (found == words.Length)
            {
                return false;
            }
        }

        return true;
    }
}
