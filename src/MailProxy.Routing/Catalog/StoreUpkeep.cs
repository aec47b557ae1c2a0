namespace MailProxy.Routing.Catalog;

/// <summary>What a server's registration says for moves. Logins and mail need none of it.</summary>
/// <param name="Doveadm">The port of Dovecot's HTTP API, with TLS (meta key <c>doveadm</c>).</param>
/// <param name="Dsync">The port of doveadm's own protocol, with TLS, at which another Dovecot fetches mail (meta key <c>dsync</c>).</param>
/// <param name="Capacity">The octets of mail that the store may have (meta key <c>capacity</c>).</param>
/// <param name="IsImapOnly">True if the port <c>http</c> is not that of a reference store (meta key <c>moves</c> is <c>imap</c>).</param>
public sealed record StoreUpkeep(int? Doveadm = null, int? Dsync = null, long? Capacity = null, bool IsImapOnly = false)
{
    private const string Units = "KMGTP";

    public static StoreUpkeep None { get; } = new();

    /// <summary>Reads a size such as <c>500G</c>. The letters K, M, G, T and P are powers of 1,024. Returns null for any other text.</summary>
    public static long? OctetsOf(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var power = text.Length == 0 ? 0 : Units.IndexOf(char.ToUpperInvariant(text[^1]), StringComparison.Ordinal) + 1;
        return long.TryParse(power == 0 ? text : text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= long.MaxValue >> (10 * power) ? number << (10 * power) : null;
    }

    /// <summary>A value that cannot be read is left out, because the store must go on serving its users.</summary>
    internal static StoreUpkeep Read(IReadOnlyDictionary<string, string> meta, Action<string> report)
    {
        long? Number(string key, long most, string what)
        {
            var number = meta.GetValueOrDefault(key) is { Length: > 0 } text ? OctetsOf(text) ?? 0 : (long?)null;
            if (number is 0 || number > most)
            {
                report($"meta {key} '{PrintableText.Of(meta[key])}' is not {what}, and is ignored");
                return null;
            }

            return number;
        }

        return new(
            (int?)Number("doveadm", ushort.MaxValue, "a port number"), (int?)Number("dsync", ushort.MaxValue, "a port number"),
            Number("capacity", long.MaxValue, "a size such as 500G"), meta.GetValueOrDefault("moves") == "imap");
    }
}
