using System.Threading.Channels;

namespace MailProxy.Routing.Consul.Membership;

/// <summary>
/// Confirms that this proxy has no session of a user who is being moved. The command that moves the user waits for this confirmation. The proxy confirms only
/// after its own routes show that the user is on hold. From then on, the user's new logins are kept waiting, so no new session can begin.
/// </summary>
/// <remarks>The proxy's SessionRegistry ends the user's sessions. <see cref="IUserPresence"/> tells when the last session or delivery has ended.</remarks>
internal sealed class MoveConfirmer : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly Channel<bool> _signals = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly BackgroundLoop _loop = new();
    private readonly Lock _gate = new();
    private readonly HashSet<string> _confirmed = new(StringComparer.Ordinal);
    private readonly IConsulClient _consul;
    private readonly ConsulKeys _keys;
    private readonly string _node;
    private readonly IUserPresence _presence;
    private readonly Router _router;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile Dictionary<string, string> _pending = [];
    private volatile RoutingProblem? _problem;

    public MoveConfirmer(IConsulClient consul, ConsulKeys keys, string node, IUserPresence presence, Router router, TimeProvider time, ILogger logger)
    {
        (_consul, _keys, _node, _presence, _router, _time, _logger) = (consul, keys, node, presence, router, time, logger);
        router.Changed += OnChanged;
        presence.Left += OnLeft;
        _loop.Run(RunAsync);
    }

    /// <summary>For /readyz: the reason why this proxy cannot confirm moves. Null if the proxy can confirm moves.</summary>
    public RoutingProblem? Problem => _problem;

    public async ValueTask DisposeAsync()
    {
        _router.Changed -= OnChanged;
        _presence.Left -= OnLeft;
        await _loop.DisposeAsync();
    }

    private static Dictionary<string, string> HeldByMoves(IEnumerable<KeyValuePair<string, Pin>> pins) =>
        pins.Where(pin => pin.Value is { State: PinState.Held, Move: not null }).ToDictionary(pin => pin.Key, pin => pin.Value.Move!, StringComparer.Ordinal);

    private void OnChanged(RouteChange change)
    {
        if (change.Users is { Count: 0 } || change.Domains is not null)
        {
            // This change concerns no pin, so it cannot have put a user on hold.
            return;
        }

        lock (_gate)
        {
            var pins = _router.View.Pins;
            _pending = HeldByMoves(change.Users is { } users
                ? users.Union(_pending.Keys).Where(pins.ContainsKey).Select(user => KeyValuePair.Create(user, pins[user]))
                : pins);
        }

        _signals.Writer.TryWrite(true);
    }

    private void OnLeft(string user)
    {
        if (_pending.ContainsKey(user))
        {
            _signals.Writer.TryWrite(true);
        }
    }

    private async Task RunAsync()
    {
        try
        {
            OnChanged(RouteChange.Anybody);
            await foreach (var _ in _signals.Reader.ReadAllAsync(_loop.Token))
            {
                if (!await ConfirmAllAsync())
                {
                    await Task.Delay(RetryPause, _time, _loop.Token);
                    _signals.Writer.TryWrite(true);
                }
            }
        }
        catch (OperationCanceledException) when (_loop.IsStopping)
        {
            _logger.LogDebug("This node has stopped confirming moves");
        }
    }

    private async Task<bool> ConfirmAllAsync()
    {
        // The router announces a change when it resumes.
        if (_router.IsSuspended)
        {
            return true;
        }

        var moves = _pending;
        _confirmed.IntersectWith(moves.Values);
        RoutingProblem? failure = null;
        foreach (var some in moves.Where(entry => !_confirmed.Contains(entry.Value) && !_presence.IsPresent(entry.Key)).Chunk(IConsulTxn.MaxOperations / 2))
        {
            try
            {
                // A pin with an invalid move id was written by hand. No command is waiting for a confirmation.
                await ConfirmAsync([.. some.Where(entry => ConsulKeys.IdProblem(entry.Value) is null)]);
                _confirmed.UnionWith(some.Select(entry => entry.Value));
            }
            catch (Exception e) when (e is ConsulException or OutOfMemoryException)
            {
                // The problem is logged only once, although the confirmation is retried twice a second.
                failure = RoutingProblem.Of("moves: this node cannot confirm them, so they wait", e);
                if (_problem != failure)
                {
                    _logger.LogWarning(
                        "Move {Move} of {User} cannot be confirmed: {Problem}; trying again", PrintableText.Of(some[0].Value), PrintableText.Of(some[0].Key),
                        e.Message);
                }
            }
        }

        _problem = failure;
        return failure is null;
    }

    // The confirmations are written in a transaction that fails if the record of a move is gone. A late confirmation therefore leaves no key behind.
    private async Task ConfirmAsync(List<KeyValuePair<string, string>> moves)
    {
        var ack = JsonSerializer.SerializeToUtf8Bytes(new MoveAck(_node, _time.GetUtcNow()), RoutingJson.Default.MoveAck);
        while (moves.Count > 0)
        {
            var operations = moves.SelectMany(move => new TxnKvOperation[]
            {
                new() { Verb = "get", Key = _keys.Move(move.Value) },
                new() { Verb = "set", Key = _keys.Ack(move.Value, _node), Value = ack },
            });
            if ((await _consul.Txn.ApplyAsync([.. operations], _loop.Token)).Errors is not { Count: > 0 } errors)
            {
                moves.ForEach(move => _logger.LogInformation("Move {Move}: confirmed that {User} has no sessions on this node", move.Value, move.Key));
                return;
            }

            var ended = errors.Select(error => (Move: moves[Math.Clamp(error.OpIndex / 2, 0, moves.Count - 1)], error.What)).DistinctBy(one => one.Move)
                .ToList();
            foreach (var (move, what) in ended)
            {
                _logger.LogInformation("Move {Move} of {User} has ended: {What}", move.Value, move.Key, what);
                moves.Remove(move);
            }
        }
    }
}

/// <summary>
/// The JSON value of the Consul key <c>mailproxy/moves/ID/acks/NODE</c>. With this key, a proxy confirms that it has no session of the user who is being moved.
/// </summary>
public sealed record MoveAck(string Proxy, DateTimeOffset At);
