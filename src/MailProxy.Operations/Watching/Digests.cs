using System.Security.Cryptography;

namespace MailProxy.Operations.Watching;

/// <summary>Short hashes by which proxies compare texts without telling them.</summary>
internal static class Digests
{
    private const int Octets = 4;

    public static string Of(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, Octets);

    public static string Of(Stream content) => Convert.ToHexStringLower(SHA256.HashData(content), 0, Octets);
}
