namespace MailProxy.Operations.Import;

public sealed record ImportedServer(string Host)
{
    /// <summary>The tag by which a Dovecot Director groups its servers, or an empty text if the server has none.</summary>
    public string Tag { get; init; } = "";

    /// <summary>The server's share of the users, in proportion to the other servers with the same tag. A server with the weight 0 gets no users.</summary>
    public int Weight { get; init; } = 1;

    public bool IsDown { get; init; }

    /// <summary>The metadata for registering this server as a mail store in Consul: <c>tls</c>, <c>login</c>, and the port of each protocol.</summary>
    public IReadOnlyDictionary<string, string> Meta { get; init; } = new Dictionary<string, string>();
}
