using MailProxy.Routing.Failover.Places;

namespace MailProxy.Moves.Ledger;

/// <summary>Reads in Consul which servers of a store have served, and may have mail that the serving one lacks.</summary>
internal sealed class ServerLedger(RetryingConsul consul)
{
    /// <summary>For a store with a standby (docs/standby.md).</summary>
    public async Task<IReadOnlyList<string>> FindUnmergedServersAsync(string store, CancellationToken stop)
    {
        if (await consul.GetAsync(consul.Keys.Table(store), stop) is not { } pair)
        {
            return [];
        }

        if (!PlaceTableFormat.TryRead(pair.Value, out var table, out var problem))
        {
            throw Unreadable(pair.Key, problem);
        }

        return [.. table.Servers.Where(server => server.IsUnmerged).Select(server => server.Name)];
    }

    /// <summary>For a pair of reference stores (docs/store-standby.md). Returns null if there is none, or it was declared lost.</summary>
    public async Task<UnmergedNode?> FindUnmergedNodeAsync(string store, CancellationToken stop)
    {
        if (await consul.GetAsync(consul.Keys.Pair(store), stop) is not { } pair || ReadNode(pair) is not { } node)
        {
            return null;
        }

        var lost = await consul.GetAsync(consul.Keys.LostNode(store), stop);
        return lost?.Value?.SequenceEqual(ValueOf(node)) == true ? null : node;
    }

    // Only the pair's nodes may write its record, so the declaration has a key of its own.
    public Task DeclareLostAsync(string store, UnmergedNode node, CancellationToken stop) =>
        consul.RunAsync(() => consul.Client.Kv.PutAsync(consul.Keys.LostNode(store), ValueOf(node), stop), stop);

    private static byte[] ValueOf(UnmergedNode node) => Encoding.UTF8.GetBytes($"{node.Term} {node.Name}");

    private static UnmergedNode? ReadNode(KvPair pair)
    {
        try
        {
            return JsonSerializer.Deserialize(pair.Value, MovesJson.Default.PairDocument)?.Unmerged;
        }
        catch (JsonException exception)
        {
            throw Unreadable(pair.Key, exception.Message);
        }
    }

    private static MoveException Unreadable(string key, string problem) => new(
        $"Consul key {key} cannot be read ({problem}), so it is not known whether another server has mail. Correct that key first.");
}

/// <summary>The part of a pair's record that commands need.</summary>
internal sealed record PairDocument(UnmergedNode? Unmerged);

/// <param name="Name">HOST:PORT/ID.</param>
/// <param name="Term">The term in which the other node was promoted.</param>
internal sealed record UnmergedNode(string? Name, ulong Term)
{
    public string Host => Name?.LastIndexOf(':') is > 0 and var colon ? Name[..colon] : Name ?? "";
}
