namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// Does the costly steps of a storm in order, a few in each round of a reactor. So open sessions and logins that have begun stay quick. A turn ends when its
/// step waits for the network, so a slow or silent client holds none. Only the reactor's thread may use the queue.
/// </summary>
internal sealed class RoundQueue(Reactor reactor, int leastPerRound)
{
    private readonly Queue<IRoundWork> _waiting = new();
    private ThreadAwaitable? _awaitable;
    private int _round;
    private int _done;
    private long _pausedAt;
    private bool _isServeDue;

    /// <summary>Returns true if the work may go on at once. Otherwise the queue calls <see cref="IRoundWork.TakeTurn"/> later.</summary>
    public bool Admit(IRoundWork work)
    {
        if (TryPass())
        {
            return true;
        }

        Enqueue(work);
        return false;
    }

    /// <summary>The same for code that awaits its turn.</summary>
    public ValueTask TakeTurnAsync()
    {
        if (TryPass())
        {
            return ValueTask.CompletedTask;
        }

        _awaitable ??= new((continuation, state) => Enqueue(new Continuation(continuation, state)));
        return new ValueTask(_awaitable, 0);
    }

    private bool TryPass()
    {
        if (_waiting.Count > 0)
        {
            return false;
        }

        (_round, _done) = (reactor.Turn, _round == reactor.Turn ? _done + 1 : 1);
        return _done <= leastPerRound;
    }

    private void Enqueue(IRoundWork work)
    {
        _waiting.Enqueue(work);
        if (!_isServeDue)
        {
            Pause();
        }
    }

    private void Pause()
    {
        (_isServeDue, _pausedAt) = (true, reactor.Time.GetTimestamp());
        reactor.Post(static self => ((RoundQueue)self!).Serve(), this);
    }

    private void Serve()
    {
        // The queue gets a fifth of the thread's time or more, so that long rounds of downloads do not starve it.
        var began = reactor.Time.GetTimestamp();
        var until = began + ((began - _pausedAt) / 4);
        try
        {
            for (var done = 0; (done < leastPerRound || reactor.Time.GetTimestamp() < until) && _waiting.TryDequeue(out var work);)
            {
                done += work.TakeTurn() ? 1 : 0;
            }
        }
        finally
        {
            _isServeDue = false;
            if (_waiting.Count > 0)
            {
                Pause();
            }
        }
    }

    private sealed class Continuation(Action<object?> continuation, object? state) : IRoundWork
    {
        public bool TakeTurn()
        {
            continuation(state);
            return true;
        }
    }
}

/// <summary>Work that waits in a <see cref="RoundQueue"/>.</summary>
internal interface IRoundWork
{
    /// <summary>Does the work. Returns false if it has become needless, so that the turn goes to the next.</summary>
    bool TakeTurn();
}
