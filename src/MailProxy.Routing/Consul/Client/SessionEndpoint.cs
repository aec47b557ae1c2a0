namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's sessions. A session can lock keys, and these locks end when the session ends.</summary>
/// <param name="node">The setting <see cref="ConsulOptions.SessionNode"/>.</param>
public sealed class SessionEndpoint(ConsulHttp http, string node)
{
    public async Task<string> CreateAsync(SessionDefinition session, CancellationToken cancellationToken)
    {
        if (node.Length == 0)
        {
            return await SendAsync(session, cancellationToken);
        }

        // No agent speaks for this node, so it has no checks, and only the TTL ends its sessions.
        session = session with { Node = node, Checks = [] };
        try
        {
            return await SendAsync(session, cancellationToken);
        }
        catch (ConsulException exception) when (exception.Fault == ConsulFault.Temporary)
        {
            // The node is missing at the first start, and after a loss of Consul's data.
            var body = JsonSerializer.SerializeToUtf8Bytes(new(node), SetupJson.Default.BareNode);
            (await http.SendAsync(HttpMethod.Put, "catalog/register", "", body, cancellationToken)).Require();
            return await SendAsync(session, cancellationToken);
        }
    }

    /// <summary>
    /// Renews a session, or returns false if it is lost. Call this three times per TTL, e.g. every 5 s for a TTL of 15 s. If no renewal succeeds for a whole
    /// TTL, the session must be treated as lost.
    /// </summary>
    public async Task<bool> RenewAsync(string id, CancellationToken cancellationToken) =>
        (await http.SendAsync(HttpMethod.Put, "session/renew/" + ConsulKey.Escape(id), "", null, cancellationToken)).RequireOrNotFound() is not null;

    /// <summary>Ends a session. The session's keys are unlocked or deleted, and cannot be locked again until the lock delay is over.</summary>
    public async Task DestroyAsync(string id, CancellationToken cancellationToken) =>
        (await http.SendAsync(HttpMethod.Put, "session/destroy/" + ConsulKey.Escape(id), "", null, cancellationToken)).Require();

    /// <summary>Reads a session, or returns null if the session is lost.</summary>
    public async Task<SessionInfo?> InfoAsync(string id, CancellationToken cancellationToken)
    {
        var reply = await http.SendAsync(HttpMethod.Get, "session/info/" + ConsulKey.Escape(id), "", null, cancellationToken);
        return reply.Require().Json(ConsulJson.Default.ListSessionInfo).FirstOrDefault();
    }

    private async Task<string> SendAsync(SessionDefinition session, CancellationToken stop)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(session, ConsulJson.Default.SessionDefinition);
        var reply = await http.SendAsync(HttpMethod.Put, "session/create", "", body, stop);
        reply = node.Length == 0 ? reply : reply with { Rule = $"session \"{node}\" {{ policy = \"write\" }}" };
        return reply.Require().Json(ConsulJson.Default.SessionCreated).Id;
    }
}

/// <summary>A node that stands for no machine. Consul demands an address, and nobody uses it. A node that exists stays as it is.</summary>
internal sealed record BareNode(string Node, string Address = "127.0.0.1", bool SkipNodeUpdate = true);
