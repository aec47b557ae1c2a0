namespace MailProxy.Store.Imap.Commands;

/// <summary>A page of results (RFC 9394 3.1). Position 1 is the first result, or the last result if <paramref name="IsFromEnd"/> is true.</summary>
internal readonly record struct PartialRange(uint First, uint Last, bool IsFromEnd)
{
    /// <summary>Reads a space and a range such as <c>1:50</c> or <c>-1:-50</c>.</summary>
    public static PartialRange? TryRead(ref ImapArgumentReader arguments)
    {
        var hasSpace = arguments.TryReadSpace();
        var isFromEnd = arguments.TryRead((byte)'-');
        return hasSpace && arguments.TryReadNumber(out uint one) && arguments.TryRead((byte)':') && arguments.TryRead((byte)'-') == isFromEnd
            && arguments.TryReadNumber(out uint other) && one > 0 && other > 0
            ? new(Math.Min(one, other), Math.Max(one, other), isFromEnd)
            : null;
    }

    public List<T> Cut<T>(List<T> results)
    {
        var (skipped, end) = ((int)Math.Min(First - 1, results.Count), (int)Math.Min(Last, results.Count));
        return results.GetRange(IsFromEnd ? results.Count - end : skipped, end - skipped);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{(IsFromEnd ? -First : First)}:{(IsFromEnd ? -Last : Last)}");
}
