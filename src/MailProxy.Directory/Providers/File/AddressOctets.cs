namespace MailProxy.Directory.Providers.File;

/// <summary>Converts names to canonical form in the same way as <see cref="AddressName"/>, but without allocating strings.</summary>
internal static class AddressOctets
{
    public const int Most = AddressName.LocalOctets + 1 + AddressName.DomainOctets;

    private static readonly SearchValues<byte> DomainOctets = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."u8);

    /// <param name="defaultDomain">The domain that is added to names without a domain, in canonical form. Null if every name must have a domain.</param>
    /// <param name="octets">The buffer for the canonical name. The length of the buffer must be <see cref="Most"/> or more.</param>
    /// <param name="takesCatchAll">True if the catch-all address <c>@domain</c> counts as valid.</param>
    /// <returns>The length of the canonical name, or 0 if the name is not valid.</returns>
    public static int Write(string text, string? defaultDomain, Span<byte> octets, out int at, bool takesCatchAll = false)
    {
        // A text that does not fit into this buffer is too long for a name.
        Span<byte> written = stackalloc byte[Most + 1];
        return Ascii.FromUtf16(text, written, out var length) == OperationStatus.Done
            ? Write(written[..length], defaultDomain, octets, out at, takesCatchAll)
            : WriteAny(text, defaultDomain, octets, out at, takesCatchAll);
    }

    public static int Write(ReadOnlySpan<byte> text, string? defaultDomain, Span<byte> octets, out int at, bool takesCatchAll = false)
    {
        at = text.LastIndexOf((byte)'@');
        if (at <= 0 || !Ascii.IsValid(text))
        {
            return WriteAny(Encoding.UTF8.GetString(text), defaultDomain, octets, out at, takesCatchAll);
        }

        // This is the fast path. Nearly all names are ASCII and have a domain, so they need not be decoded into a string.
        var domain = text[(at + 1)..];
        var isName = at <= AddressName.LocalOctets && !text[..at].ContainsAnyExceptInRange((byte)'!', (byte)'~')
            && domain.Length is > 0 and <= AddressName.DomainOctets && !domain.ContainsAnyExcept(DomainOctets)
            && domain[0] != '.' && domain[^1] != '.' && domain.IndexOf(".."u8) < 0;
        return isName && Ascii.ToLower(text, octets, out var count) == OperationStatus.Done ? count : 0;
    }

    private static int WriteAny(string text, string? defaultDomain, Span<byte> octets, out int at, bool takesCatchAll)
    {
        var name = takesCatchAll && text.StartsWith('@')
            ? AddressName.ParseDomain(text[1..]) is { } domain ? $"@{domain}" : null
            : AddressName.Parse(text, defaultDomain)?.ToString();

        // The name always fits into the buffer, because a domain stays in Unicode if its ASCII form (xn--) would be too long.
        var length = name is null || !Encoding.UTF8.TryGetBytes(name, octets, out var written) ? 0 : written;
        at = octets[..length].LastIndexOf((byte)'@');
        return length;
    }
}
