namespace MailProxy.Proxy.Submission;

/// <summary>
/// The name that a client gives itself in EHLO, HELO or LHLO. Many computers send names with spaces or umlauts, and Postfix accepts them all. The proxy
/// corrects the name for trace headers and milters. A question mark replaces each character that neither a host name nor an address literal may contain (RFC
/// 5321 4.1.3).
/// </summary>
internal static class HelloName
{
    // The maximum length of a host name in characters (RFC 1035 2.3.4).
    private const int Limit = 255;

    private static readonly SearchValues<char> Allowed = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_:[]");

    public static string Of(in ReadOnlySequence<byte> argument) => Of(Encoding.UTF8.GetString(argument));

    public static string Of(string said)
    {
        var name = said.Trim(' ');
        name = name.Length > Limit ? name[..Limit] : name;
        return name.AsSpan().ContainsAnyExcept(Allowed) ? string.Concat(name.EnumerateRunes().Select(Harmless)) : name;
    }

    private static char Harmless(Rune character) => character.IsAscii && Allowed.Contains((char)character.Value) ? (char)character.Value : '?';
}
