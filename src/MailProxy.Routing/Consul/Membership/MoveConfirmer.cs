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
    private readonly HashSet<string> _confirmed = new(StringComparer.Ordinal);
    private readonly IConsulClient _consul;
    private readonly ConsulKeys _keys;
    private readonly string _node;
    private readonly IUserPresence _presence;
    private readonly Router _router;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile Dictionary<string, string> _pending = [];
    private volatile string? _problem;

    public MoveConfirmer(IConsulClient consul, ConsulKeys keys, string node, IUserPresence presence, Router router, TimeProvider time, ILogger logger)
    {
        (_consul, _keys, _node, _presence, _router, _time, _logger) = (consul, keys, node, presence, router, time, logger);
        router.Changed += OnChanged;
        presence.Left += OnLeft;
        _loop.Run(RunAsync);
    }

    /// <summary>For /readyz: the reason why this proxy cannot confirm moves. Null if the proxy can confirm moves.</summary>
    public string? Problem => _problem;

    public async ValueTask DisposeAsync()
    {
        _router.Changed -= OnChanged;
        _presence.Left -= OnLeft;
        await _loop.DisposeAsync();
    }

    private static Dictionary<string, string> HeldByMoves(IReadOnlyDictionary<string, Pin> pins) =>
        pins.Where(pin => pin.Value is { State: PinState.Held, Move: not null }).ToDictionary(pin => pin.Key, pin => pin.Value.Move!, StringComparer.Ordinal);

    private void OnChanged(RouteChange change)
    {
        if (change.Users is { Count: 0 })
        {
            // This change concerns only stores, and not users. So it cannot have put a user on hold.
            return;
        }

        _pending = HeldByMoves(_router.View.Pins);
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
        var moves = _pending;
        _confirmed.IntersectWith(moves.Values);
        string? failure = null;
        foreach (var (user, move) in moves.Where(entry => !_confirmed.Contains(entry.Value) && !_presence.IsPresent(entry.Key)))
        {
            try
            {
                await ConfirmAsync(user, move);
                _confirmed.Add(move);
            }
            catch (ConsulException e)
            {
                // The problem is logged only once, although the confirmation is retried twice a second.
                failure = $"moves: this node cannot confirm them, so they wait: {e.Message}";
                if (_problem != failure)
                {
                    _logger.LogWarning(
                        "Move {Move} of {User} cannot be confirmed: {Problem}; trying again", PrintableText.Of(move), PrintableText.Of(user), e.Message);
                }
            }
        }

        _problem = failure;
        return failure is null;
    }

    private async Task ConfirmAsync(string user, string move)
    {
        if (ConsulKeys.IdProblem(move) is not null)
        {
            // The user's pin (the Consul key with the user's route) has an invalid move id, so somebody must have written the pin by hand. No command is
            // waiting for a confirmation.
            return;
        }

        // The confirmation is written in a transaction that fails if the record of the move is gone. A late confirmation therefore leaves no key behind.
        var ack = JsonSerializer.SerializeToUtf8Bytes(new MoveAck(_node, _time.GetUtcNow()), RoutingJson.Default.MoveAck);
        var answer = await _consul.Txn.ApplyAsync(
            [
                new TxnKvOperation { Verb = "get", Key = _keys.Move(move) },
                new TxnKvOperation { Verb = "set", Key = _keys.Ack(move, _node), Value = ack },
            ],
            _loop.Token);
        if (answer.Errors is { Count: > 0 } errors)
        {
            _logger.LogInformation("Move {Move} of {User} has ended: {What}", move, user, errors[0].What);
            return;
        }

        _logger.LogInformation("Move {Move}: confirmed that {User} has no sessions on this node", move, user);
    }
}

/// <summary>
/// The JSON value of the Consul key <c>mailproxy/moves/ID/acks/NODE</c>. With this key, a proxy confirms that it has no session of the user who is being moved.
/// </summary>
public sealed record MoveAck(string Proxy, DateTimeOffset At);
