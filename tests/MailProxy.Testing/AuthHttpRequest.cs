namespace MailProxy.Testing;

/// <summary>A received HTTP request. Each character is one octet.</summary>
/// <param name="Headers">The headers in the order in which they arrived.</param>
public sealed record AuthHttpRequest(string Line, IReadOnlyList<KeyValuePair<string, string>> Headers)
{
    /// <summary>A header's value, or null.</summary>
    public string? this[string name] =>
        Headers.Where(header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(header => header.Value).SingleOrDefault();

    /// <summary>True for HTTP/1.1, where the connection stays open.</summary>
    public bool IsPersistent => Line.EndsWith("HTTP/1.1", StringComparison.Ordinal);

    /// <summary>Parses the request line and headers. The text must not include the empty line or the body.</summary>
    public static AuthHttpRequest Parse(string head)
    {
        ArgumentNullException.ThrowIfNull(head);
        var lines = head.Split("\r\n");
        return new AuthHttpRequest(
            lines[0],
            [.. lines[1..].Select(line => line.Split(':', 2)).Select(parts => new KeyValuePair<string, string>(parts[0], parts[1].Trim(' ')))]);
    }
}
