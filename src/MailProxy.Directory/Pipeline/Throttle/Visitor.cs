namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>The throttle's record for one user at one IP address: the count of wrong passwords, and the time of the last successful login.</summary>
internal sealed class Visitor
{
    // The number of wrong passwords that are remembered. A remembered password is not counted again, because mail programs may repeat an old password for days.
    private const int Remembered = 8;

    private readonly Lock _gate = new();
    private readonly RunningAttempts _trying = new();
    private int _queued;
    private Tally _wrong;
    private Turns _turns;
    private ulong[]? _guesses;
    private int _next;
    private ulong _turnedAway;
    private int _own;
    private double _cameInAt = double.NegativeInfinity;

    /// <summary>
    /// True if a wrong password is remembered. The caller must then compute the hash of the next password, to compare it with the remembered hashes.
    /// </summary>
    public bool IsSuspect => Volatile.Read(ref _guesses) is not null || Volatile.Read(ref _turnedAway) != 0;

    public bool IsKnown(double now, ThrottleLimits limits) => now - Volatile.Read(ref _cameInAt) < limits.Known;

    /// <summary>Returns true if this password was tried before and was wrong, so it is not a new guess.</summary>
    /// <param name="hash">The hash of the password. The value 0 means that the hash was not computed, and never matches a remembered hash.</param>
    public bool IsWrong(ulong hash)
    {
        lock (_gate)
        {
            return IsKnownWrong(hash);
        }
    }

    /// <summary>
    /// Returns true if this address has sent no wrong password for this user yet. If an earlier attempt was refused without a check of its password, the
    /// current attempt must also repeat that password. Real users repeat their password, but attackers try another one. They do so without waiting for the
    /// answer, which a store delays by seconds.
    /// </summary>
    /// <param name="isProof">True if each attempt looks different, even with the same password.</param>
    public bool IsNew(ulong hash, bool isProof)
    {
        lock (_gate)
        {
            return _guesses is null && (_turnedAway == 0 || _turnedAway == hash) && (isProof || _trying.Different <= 1);
        }
    }

    /// <summary>
    /// If an attempt with the same password is running, joins that attempt and returns true. This is common, because mail programs open several connections at
    /// once. If the result is true, the caller must call <see cref="Leave"/> when the attempt ends.
    /// </summary>
    public bool TryJoin(int mark)
    {
        lock (_gate)
        {
            var isTried = _trying.Contains(mark);
            if (isTried)
            {
                _trying.Add(mark);
            }

            return isTried;
        }
    }

    public void TurnedAway(ulong hash) => Volatile.Write(ref _turnedAway, hash);

    /// <summary>
    /// Begins an attempt. Returns the seconds to wait before the attempt, or null if the attempt is refused. If the attempt is allowed, the caller must call
    /// <see cref="Leave"/> when the attempt ends.
    /// </summary>
    /// <param name="now">The current time in seconds.</param>
    /// <param name="hash">The hash of the password, or 0 if it was not computed.</param>
    /// <param name="isBusy">True if the attempt is refused only until running ones have ended.</param>
    public double? Enter(double now, ulong hash, ThrottledAttempt attempt, bool isKnown, ThrottleLimits limits, Chance chance, out bool isBusy)
    {
        var (mark, weight) = (attempt.Mark, attempt.Weight);
        isBusy = false;
        lock (_gate)
        {
            double? wait = 0;
            if (!IsKnownWrong(hash) && !_trying.Contains(mark))
            {
                var free = isKnown ? limits.FreeWhereKnown : limits.Free;
                var beyond = _wrong.At(now, limits.ForgottenByVisitor) + ((_trying.Different + _queued + 1) * weight) - free;
                isBusy = attempt.IsProof && beyond > 0 && beyond <= (_trying.Different + _queued) * weight;
                if (isBusy)
                {
                    return null;
                }

                wait = beyond > 0 ? _turns.Take(now, limits.VisitorTurn(beyond, free, chance.Next()), limits.Patience) : 0;
            }

            if (wait == 0)
            {
                _trying.Add(mark);
            }
            else if (wait > 0)
            {
                _queued++;
            }

            return wait;
        }
    }

    /// <summary>Marks a running attempt as waiting. Other attempts with the same password can then no longer join it (see <see cref="TryJoin"/>).</summary>
    public void Queue(int mark)
    {
        lock (_gate)
        {
            _trying.Remove(mark);
            _queued++;
        }
    }

    public void Leave(int mark, bool isQueued)
    {
        lock (_gate)
        {
            if (isQueued)
            {
                _queued--;
            }
            else
            {
                _trying.Remove(mark);
            }
        }
    }

    /// <summary>Counts a wrong password. Returns false if this password has already been counted.</summary>
    public bool Failed(double now, ulong hash, double weight, ThrottleLimits limits)
    {
        lock (_gate)
        {
            if (IsKnownWrong(hash))
            {
                return false;
            }

            var guesses = _guesses ?? new ulong[Remembered];
            guesses[_next++ % Remembered] = hash;
            Volatile.Write(ref _guesses, guesses);
            _wrong.Add(now, limits.ForgottenByVisitor, weight, 2 * limits.FreeWhereKnown);
            _own++;
            return true;
        }
    }

    /// <summary>
    /// Records a successful login. Returns the number of wrong passwords since the previous login. These passwords count as the user's own mistakes.
    /// </summary>
    public int CameIn(double now)
    {
        lock (_gate)
        {
            Volatile.Write(ref _cameInAt, now);
            var own = _own;
            _own = 0;
            return own;
        }
    }

    /// <summary>
    /// Sets the count of wrong passwords to zero. Returns true if the count was above zero. The wrong passwords themselves are still remembered.
    /// </summary>
    public bool Pardon(double now, ThrottleLimits limits)
    {
        lock (_gate)
        {
            var isHeld = _wrong.At(now, limits.ForgottenByVisitor) > 0;
            (_wrong, _turns, _turnedAway) = (default, default, 0);
            return isHeld;
        }
    }

    private bool IsKnownWrong(ulong hash) => hash != 0 && _guesses is not null && Array.IndexOf(_guesses, hash) >= 0;
}
