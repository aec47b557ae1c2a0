namespace MailProxy.Moves.Ledger;

/// <summary>What the moves of one command share in Consul: a session, transactions, and the reads of the proxies' reports and confirmations.</summary>
internal sealed class MoveCompany
{
    private static readonly TimeSpan UnlockLimit = TimeSpan.FromSeconds(3);

    private readonly RetryingConsul _consul;
    private readonly SharedRead<(IReadOnlyDictionary<string, ProxyDocument?> Serving, HashSet<string> Keys)> _confirmations;

    public MoveCompany(RetryingConsul consul)
    {
        (_consul, RollCall, Lease) = (consul, new(consul), new(consul));
        Writes = new(consul.Client.Txn, () => Lease.Count, consul.Time);
        _confirmations = new(ReadConfirmationsAsync, consul.Time);
    }

    public RollCall RollCall { get; }

    public SharedLease Lease { get; }

    public SharedWrites Writes { get; }

    /// <summary>Lists the running proxies that have not confirmed a move.</summary>
    public async Task<IReadOnlyList<string>> UnconfirmedAsync(string move, CancellationToken cancellationToken)
    {
        var (serving, keys) = await _confirmations.ReadAsync(cancellationToken);
        return ServingProxies.NotReady(serving, node => keys.Contains(_consul.Keys.Ack(move, node)));
    }

    /// <summary>Gives up the lock of a move, so that another command can take it over.</summary>
    /// <param name="isLocked">False if the move's record is known not to exist.</param>
    public async ValueTask ReleaseAsync(string move, LeaseShare share, bool isLocked)
    {
        using var limit = new CancellationTokenSource(UnlockLimit, _consul.Time);
        try
        {
            if (isLocked && Lease.Count > 1
                && (await _consul.Client.Kv.GetAsync(_consul.Keys.Move(move), default, limit.Token)).Value is { } record && record.Session == share.Lease.Id)
            {
                await _consul.Client.Txn.ApplyAsync(
                    [
                        new() { Verb = "check-index", Key = record.Key, Index = record.ModifyIndex },
                        new() { Verb = "unlock", Key = record.Key, Value = record.Value, Session = share.Lease.Id },
                    ],
                    limit.Token);
            }
        }
        catch (Exception exception) when (exception is ConsulException or OperationCanceledException)
        {
            // The lock ends with the session, when the other moves that use it have ended.
        }

        await Lease.LeaveAsync(share, isSpoilt: isLocked);
    }

    // The proxies are listed before their confirmations are read. A proxy that starts later need not confirm. Before such a proxy serves anybody, it reads
    // from Consul that the user is on hold.
    private async Task<(IReadOnlyDictionary<string, ProxyDocument?>, HashSet<string>)> ReadConfirmationsAsync()
    {
        var serving = await new ServingProxies(_consul).ListAsync(CancellationToken.None);
        var keys = await _consul.RunAsync(() => _consul.Client.Kv.KeysAsync(_consul.Keys.Moves, default, CancellationToken.None), CancellationToken.None);
        return (serving, [.. keys.Value]);
    }
}
