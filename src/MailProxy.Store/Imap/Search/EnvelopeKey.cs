using System.Runtime.CompilerServices;

namespace MailProxy.Store.Imap.Search;

/// <summary>Searches one field of the stored ENVELOPE for a text, so that no message must be opened.</summary>
internal sealed class EnvelopeKey
{
    private readonly EnvelopeField _field;
    private readonly string _wanted;

    // The longest runs of ASCII letters and digits in the wanted text. A field without encoded text cannot match unless it has them all.
    private readonly SearchValues<string>[] _words;

    public EnvelopeKey(EnvelopeField field, string wanted)
    {
        (_field, _wanted) = (field, wanted);
        var words = string.Concat(wanted.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : ' ')).Split(' ');
        _words = [.. words.OrderByDescending(word => word.Length).Take(3).Select(word => SearchValues.Create([word], StringComparison.OrdinalIgnoreCase))];
    }

    /// <summary>Returns null if ENVELOPE does not show the field as the header has it.</summary>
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
        // Searching the whole envelope is faster than finding a late field in it.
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
