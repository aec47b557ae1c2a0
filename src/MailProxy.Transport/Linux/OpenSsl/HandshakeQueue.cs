namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>
/// Answers the handshake messages of a storm in order, a few in each round of a reactor. So open sessions and logins that have begun stay quick. A turn ends
/// with the answer, so a slow or silent client holds none. Only the reactor's thread may use the queue.
/// </summary>
internal sealed class HandshakeQueue(Reactor reactor, int leastPerRound)
{
    private readonly Queue<TlsHandshake> _waiting = new();
    private int _round;
    private int _answered;
    private long _pausedAt;

    /// <summary>Returns true if the handshake may go on at once. Otherwise the queue calls <see cref="TlsHandshake.TakeTurn"/> later.</summary>
    public bool Admit(TlsHandshake handshake)
    {
        if (_waiting.Count == 0)
        {
            (_round, _answered) = (reactor.Turn, _round == reactor.Turn ? _answered + 1 : 1);
            if (_answered <= leastPerRound)
            {
                return true;
            }

            Pause();
        }

        _waiting.Enqueue(handshake);
        return false;
    }

    private void Pause()
    {
        _pausedAt = reactor.Time.GetTimestamp();
        reactor.Post(static self => ((HandshakeQueue)self!).Serve(), this);
    }

    private void Serve()
    {
        // The handshakes get a fifth of the thread's time or more, so that long rounds of downloads do not starve them.
        var began = reactor.Time.GetTimestamp();
        var until = began + ((began - _pausedAt) / 4);
        try
        {
            for (var answered = 0; (answered < leastPerRound || reactor.Time.GetTimestamp() < until) && _waiting.TryDequeue(out var handshake);)
            {
                answered += handshake.TakeTurn() ? 1 : 0;
            }
        }
        finally
        {
            if (_waiting.Count > 0)
            {
                Pause();
            }
        }
    }
}
