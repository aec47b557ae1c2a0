namespace MailProxy.Proxy.Splice;

/// <summary>
/// A session after login, whose bytes are only copied between client and store (spliced). The objects and buffers of the login are released, so only this
/// object and its context stay in memory. This object ends the session when the user moves or the node stops, and logs the end of the session.
/// </summary>
/// <param name="use">
/// Counts this session at the user's server, until that server has closed the connection. Used only for stores that keep each user on one of several servers.
/// </param>
internal sealed class LiveSession(
    SessionContext context, LoginServices services, ServedConnection served, SessionDeadline deadline, PlaceUse use = default) :
    ISpliceOwner, IHandedOver
{
    private const string NodeStops = "this node stops";

    // How long the proxy waits at the end of a session for the store's server to close the connection. Most servers need only milliseconds.
    private static readonly TimeSpan StoreCloses = TimeSpan.FromSeconds(3);

    private SessionDeadline? _deadline = deadline;
    private ConnectionContext? _store;
    private EndpointHealth? _endpoint;
    private IProtocolFollower? _follower;
    private CommandTimer _commands;
    private ISplice? _splice;
    private string? _endReason;
    private ProxyFailure _endFailure;
    private long _movedOutWhenAsked;
    private bool _isCut;
    private bool _isStoreGone;
    private bool _hasEnded;

    // True if other servers must wait until the session's server has closed the connection. Decided at the end, because the store may have grown by then.
    private bool _isAwaited;

    public SessionContext Context => context;

    /// <summary>True if this session is counted at the user's server. No other server of the store may serve the user until the session has ended.</summary>
    public bool IsCounted => use.IsCounted;

    /// <summary>
    /// The number of the user's place, or -1 if the session is not counted at a server. A store's users are divided into 4,096 groups, called places.
    /// </summary>
    public int Place => use.Place;

    public string StoreId => context.Route!.StoreId!;

    /// <summary>The store's address, or null until the splice has started.</summary>
    public EndpointHealth? Endpoint => _endpoint;

    /// <summary>True if no command is under way. Other threads may see an outdated value.</summary>
    public bool IsIdle => _follower?.Stand == SpliceStand.Boundary;

    public bool AwaitsStore => _follower?.AwaitsStore == true;

    /// <summary>False once the splice has ended, or the store has closed its side, even if the client has not noticed.</summary>
    public bool IsOpen => !Volatile.Read(ref _hasEnded) && Volatile.Read(ref _splice) is { HasStoreLeft: false };

    public bool IsAsked => Volatile.Read(ref _endReason) is not null;

    /// <summary>The number of bytes from client to store so far.</summary>
    public long MovedIn => Volatile.Read(ref _splice)?.MovedToStore ?? 0;

    /// <summary>The number of bytes from store to client so far.</summary>
    public long MovedOut => Volatile.Read(ref _splice)?.MovedToClient ?? 0;

    /// <summary>The next session of the same user. Only <see cref="SessionRegistry"/> changes it.</summary>
    public LiveSession? Next { get; set; }

    /// <summary>The same for the counter that has this session.</summary>
    public SessionsByStore.Counter? Counter { get; set; }

    /// <summary>
    /// Asks the session to end. The client gets a goodbye message if the protocol allows one at this moment. If this method is called several times, the first
    /// reason wins. Thread-safe.
    /// </summary>
    public void End(ProxyFailure failure, string reason)
    {
        lock (context)
        {
            if (_endReason is null)
            {
                _movedOutWhenAsked = MovedOut;
                (_endFailure, _endReason) = (failure, reason);
            }
        }

        // If the splice (the copying of bytes between client and store) has not started yet, there is nothing to stop. StartSplice later sees that the session
        // must end.
        Interlocked.MemoryBarrier();
        Volatile.Read(ref _splice)?.StopAtBoundary();
    }

    public void Stop() => End(ProxyFailure.Draining, NodeStops);

    public void Cut()
    {
        Volatile.Write(ref _isCut, true);
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _splice) is { } splice)
        {
            splice.Stop();
        }
        else
        {
            _deadline?.Cancel(DeadlineCause.Ended);
        }
    }

    /// <summary>Starts the splice, which copies bytes between client and store, and calls <see cref="Ended"/> at its end.</summary>
    public void StartSplice(StoreConnection store, StoreWelcome welcome)
    {
        _store = store.Connection;
        _endpoint = store.Endpoint;
        _endpoint.Load.SessionBegan();
        _deadline = null;
        served.HandOver(this);
        var follower = _follower = ProtocolFollowers.Of(context.Listener.Protocol!.Value, welcome, context.OfferedExtensions);
        if (services.Traffic is not null)
        {
            _commands = new(context.EnteredAt, services.Time);
            follower.Timed = this;
        }

        var splice =
            context.Connection.Features.Get<ISpliceFeature>()!.Start(
                store.Connection, use.IsCounted ? services.CountedSplice : services.Splice, this, follower);
        Interlocked.Exchange(ref _splice, splice);
        if (_endReason is not null)
        {
            // The session was asked to end before the splice began.
            splice.StopAtBoundary();
        }

        if (Volatile.Read(ref _isCut))
        {
            splice.Stop();
        }
    }

    /// <summary>Times the commands. The follower calls this after each piece.</summary>
    public void Spoke(bool isFromClient)
    {
        if (isFromClient)
        {
            // During a literal, and in a session that cannot be followed, the store may wait for the client.
            _commands.ClientSpoke(_follower!.AwaitsStore && _follower.Unseen(isFromClient: true) == 0, services.Time);
        }
        else if (_commands.IsWaiting && _commands.StoreSpoke(services.Time) is { } slowest)
        {
            services.Attempts.CommandAnswered(context, slowest);
        }
    }

    /// <summary>Ends the session, because the client left before it had the answer to its login.</summary>
    public ValueTask AbandonAsync(StoreConnection store)
    {
        _store = store.Connection;
        _isAwaited = use.IsCounted || context.Route!.Store!.Health.HasPlaces;
        if (!_isAwaited)
        {
            services.Registry.Leave(this);
            return store.DisposeAsync();
        }

        // The server may take seconds to finish, so this call is not awaited.
        _ = AbandonCountedAsync();
        return ValueTask.CompletedTask;
    }

    public void Ended(SpliceResult result)
    {
        if (_follower is GuardFollower { Problem: { } problem })
        {
            End(ProxyFailure.ClientProtocolError, $"cannot be followed ({problem})");
        }

        Volatile.Write(ref _hasEnded, true);
        _endpoint?.Load.SessionEnded();
        context.BytesIn = result.BytesToStore;
        context.BytesOut = result.BytesToClient;
        context.EndedBy = result.End switch
        {
            SpliceEnd.AtBoundary => _endReason!,
            SpliceEnd.Cancelled => $"{_endReason ?? NodeStops}, cut",
            _ => SpliceEnds.NameOf(result.End),
        };
        if (result.End is SpliceEnd.AtBoundary or SpliceEnd.Cancelled)
        {
            SayGoodbye(result.End == SpliceEnd.AtBoundary);
        }

        _isStoreGone = result.End is SpliceEnd.StoreReset or SpliceEnd.StoreClosed;
        if (_isStoreGone && _follower?.Stand == SpliceStand.Boundary)
        {
            // The store closed the connection between two commands, without being asked to. The store may have crashed, so ask for a health probe.
            services.Connector.Health?.Suspect(context.Route!.Store!, _endpoint!);
        }

        _isAwaited = use.IsCounted || context.Route!.Store!.Health.HasPlaces;
        if (!_isAwaited)
        {
            services.Registry.Leave(this);
        }

        services.Finish(context);
        var wasStoreSilent = _commands.IsWaiting;
        services.Attempts.SpliceEnded(context, result.End, _follower!.Result, _commands.End(services.Time), wasStoreSilent);
        _ = CloseAsync();
    }

    // Writes the goodbye message for the client. The message is sent when the connection is closed, within a time limit.
    private void SayGoodbye(bool isAtBoundary)
    {
        var failure = _endReason is null ? ProxyFailure.Draining : _endFailure;
        services.Metrics.SaidGoodbye(context.Listener.Name, failure, isAtBoundary);

        // A goodbye message can be sent only between two answers of the store. At other times, the connection is closed without one. The proxy closes it
        // normally and not with a TCP reset, because a reset could destroy data that is still on its way to the client.
        if (isAtBoundary)
        {
            context.Connection.Transport.Output.Write(GoodbyeLines.Of(context.Listener.Protocol!.Value, failure).Span);
        }
    }

    private async Task CloseAsync()
    {
        // The client's connection is closed first, because a store that does not read must not delay the goodbye message to the client.
        var client = context.Connection.DisposeAsync();
        var hasFinished = false;
        try
        {
            // Dovecot's process for TLS closes the connection even if the process with the mailbox hangs. That must not spare it the fence.
            var hangs = use.IsAtSparedServer && IsUnanswered();
            hasFinished = await CloseStoreAsync() && !hangs;
            await client;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The client or the store has already closed its connection.
        }
        catch (Exception exception)
        {
            SessionLog.Broke(services.Logger, exception, context.Listener.Name, context.Id, context.Phase);
        }

        served.End();
        await EndUseAsync(hasFinished);
    }

    private bool IsUnanswered() => !_isStoreGone && _follower is { AwaitsStore: true } && MovedOut == _movedOutWhenAsked;

    // Closes the connection to the store's server. Returns true if the server has closed its side, which shows that it has finished with the mailbox.
    private async ValueTask<bool> CloseStoreAsync()
    {
        try
        {
            return _isStoreGone
                || (_isAwaited && _store!.Features.Get<IOrderlyCloseFeature>() is { } closing && await closing.CloseInOrderAsync(StoreCloses));
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or InvalidOperationException)
        {
            // The connection broke, so the server may still be working on the mailbox.
            return false;
        }
        finally
        {
            await _store!.DisposeAsync();
        }
    }

    private async ValueTask EndUseAsync(bool hasFinished)
    {
        if (_isAwaited)
        {
            await (hasFinished ? Task.CompletedTask : PlaceUse.LeftoverAsync(services.Time));
            services.Registry.Leave(this);
            if (hasFinished)
            {
                use.End();
            }
            else
            {
                use.EndUnlessSilent(services.Time);
            }
        }
    }

    private async Task AbandonCountedAsync() => await EndUseAsync(await CloseStoreAsync());
}

/// <summary>The reasons why a session ended after login, as log lines name them.</summary>
internal static class SpliceEnds
{
    private static readonly string[] Names = Enum.GetNames<SpliceEnd>();

    public static string NameOf(SpliceEnd end) => Names[(int)end];
}
