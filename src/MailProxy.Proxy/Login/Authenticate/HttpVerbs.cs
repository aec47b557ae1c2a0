namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>
/// Recognises HTTP requests on a mail port. Attackers can trick web browsers into sending HTTP to a mail server (ALPACA attack), so the proxy ends such a
/// session at once.
/// </summary>
internal static class HttpVerbs
{
    private static readonly string[] Verbs = ["GET", "POST", "PUT", "HEAD", "OPTIONS", "DELETE", "CONNECT", "PATCH", "TRACE"];
    private static readonly SearchValues<byte> Initials = SearchValues.Create([.. Verbs.Select(verb => (byte)verb[0])]);

    public static bool IsHttp(string word) => Array.IndexOf(Verbs, word) >= 0;

    public static bool StartsHttp(ReadOnlySpan<byte> line)
    {
        var space = line.IndexOf((byte)' ');
        return space is > 2 and < 8 && Initials.Contains(line[0]) && IsHttp(System.Text.Encoding.ASCII.GetString(line[..space]));
    }
}
