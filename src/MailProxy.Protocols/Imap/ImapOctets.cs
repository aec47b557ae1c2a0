namespace MailProxy.Protocols.Imap;

/// <summary>The character classes of IMAP (RFC 9051 9).</summary>
public static class ImapOctets
{
    private const string AtomCharacters = "!#$&'+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[^_`abcdefghijklmnopqrstuvwxyz|}~";

    /// <summary>ATOM-CHAR: any CHAR except <c>( ) {</c> SP CTL <c>% * " \ ]</c>.</summary>
    public static SearchValues<byte> Atom { get; } = Of(AtomCharacters);

    /// <summary>A tag: ATOM-CHAR or <c>]</c>, except <c>+</c>.</summary>
    public static SearchValues<byte> Tag { get; } = Of(AtomCharacters.Replace("+", "", StringComparison.Ordinal) + "]");

    /// <summary>list-char: ATOM-CHAR, <c>]</c> and the wildcards of LIST.</summary>
    public static SearchValues<byte> List { get; } = Of(AtomCharacters + "]%*");

    /// <summary>What clients send without quotes: list-char, the backslash and 8-bit octets.</summary>
    public static SearchValues<byte> Bare { get; } = Of(AtomCharacters + "]%*\\" + string.Concat(Enumerable.Range(0x80, 0x80).Select(octet => (char)octet)));

    public static SearchValues<byte> Digits { get; } = Of("0123456789");

    private static SearchValues<byte> Of(string characters) => SearchValues.Create(characters.Select(c => (byte)c).ToArray());
}
