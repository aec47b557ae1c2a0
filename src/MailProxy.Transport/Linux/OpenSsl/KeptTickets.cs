namespace MailProxy.Transport.Linux.OpenSsl;

/// <summary>A TLS client's cache of the latest session tickets from one server. This class is thread-safe.</summary>
internal sealed class KeptTickets
{
    /// <summary>
    /// The maximum number of tickets that are kept. A ticket takes about 2 KB. Every connection attempt in progress needs its own ticket. 128 tickets are
    /// enough for 1,000 logins a second, if a store needs 128 ms from connect to greeting.
    /// </summary>
    public const int Capacity = 128;

    private readonly Lock _gate = new();
    private readonly KeptTicket?[] _ring = new KeptTicket?[Capacity];
    private int _top;

    /// <summary>Adds a ticket. If there is no room, the oldest ticket is dropped.</summary>
    public void Add(KeptTicket ticket)
    {
        lock (_gate)
        {
            _top = (_top + 1) % Capacity;
            (_ring[_top], var oldest) = (ticket, _ring[_top]);
            oldest?.Ticket.Dispose();
        }
    }

    /// <summary>
    /// Returns the latest valid ticket, or null. The caller must dispose a single-use ticket. Reusable tickets stay in the cache and may be returned again.
    /// </summary>
    /// <param name="now">The current time in seconds since 1970.</param>
    public KeptTicket? Take(long now)
    {
        lock (_gate)
        {
            while (_ring[_top] is { } ticket)
            {
                var isGood = now < ticket.GoodUntil;
                if (isGood && !ticket.IsForOneUse)
                {
                    return ticket;
                }

                _ring[_top] = null;
                _top = (_top + Capacity - 1) % Capacity;
                if (isGood)
                {
                    return ticket;
                }

                ticket.Ticket.Dispose();
            }

            return null;
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            foreach (var ticket in _ring)
            {
                ticket?.Ticket.Dispose();
            }

            Array.Clear(_ring);
        }
    }
}

/// <param name="TrustedUntil">The time at which the certificates must be verified again, in seconds since 1970. A resumed session keeps the time of its
/// first handshake.</param>
/// <param name="GoodUntil">The time at which the ticket expires, in seconds since 1970.</param>
/// <param name="IsForOneUse">
/// True in TLS 1.3. If a ticket were used twice, an observer could tell that both connections have the same client (RFC 8446 C.4).
/// </param>
internal sealed record KeptTicket(SafeSslTicket Ticket, long TrustedUntil, long GoodUntil, bool IsForOneUse);
