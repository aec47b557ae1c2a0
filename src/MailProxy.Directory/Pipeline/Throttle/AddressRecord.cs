namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>
/// The login statistics of one client IP address: the number of wrong passwords for all users together, and the number of users who have logged in.
/// </summary>
internal sealed class AddressRecord
{
    private readonly Lock _gate = new();
    private Tally _wrong;
    private Turns _turns;
    private int _residents;
    private int _trying;
    private double _toldAt = double.NegativeInfinity;

    /// <summary>
    /// Returns true if several wrong passwords came from this address and nobody has ever logged in from there. Such an address probably belongs to an
    /// attacker.
    /// </summary>
    public bool IsBad(double now, ThrottleLimits limits)
    {
        lock (_gate)
        {
            return _residents == 0 && _wrong.At(now, ForgottenBy(limits)) >= limits.Free;
        }
    }

    /// <summary>Returns true if the address has used up its allowed number of wrong passwords.</summary>
    public bool IsGuessing(double now, ThrottleLimits limits)
    {
        lock (_gate)
        {
            return _wrong.At(now, ForgottenBy(limits)) + 1 > Free(limits);
        }
    }

    /// <summary>
    /// Begins an attempt for a user who has never logged in from this address. Unless it is refused, the caller must call <see cref="Leave"/> when the attempt
    /// ends.
    /// </summary>
    /// <param name="now">The current time in seconds.</param>
    /// <param name="wait">The seconds to wait before the attempt.</param>
    public ThrottleRefusal Enter(double now, ThrottleLimits limits, Chance chance, out double wait)
    {
        lock (_gate)
        {
            wait = 0;
            var (wrong, free) = (_wrong.At(now, ForgottenBy(limits)), Free(limits));
            if (wrong + 1 > free)
            {
                if (_turns.Take(now, 1 / ForgottenBy(limits), limits.Patience) is not { } turn)
                {
                    return ThrottleRefusal.Address;
                }

                wait = turn;
            }
            else if (wrong + _trying + 1 > free)
            {
                return ThrottleRefusal.Busy;
            }
            else if (wrong > free / 2)
            {
                wait = limits.Slowness(chance.Next());
            }

            _trying++;
            return ThrottleRefusal.None;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            _trying--;
        }
    }

    /// <summary>Counts a wrong password. The caller must not count the same password twice.</summary>
    public void Failed(double now, ThrottleLimits limits) => Count(now, limits, 1);

    /// <param name="now">The current time in seconds.</param>
    /// <param name="own">The number of wrong passwords that this user sent before the right one. They are subtracted from the address's count.</param>
    public void CameIn(double now, int own, bool isNew, ThrottleLimits limits)
    {
        lock (_gate)
        {
            _residents = isNew ? Math.Min(_residents + 1, ThrottleLimits.MostResidents) : _residents;
        }

        Count(now, limits, -own);
    }

    /// <summary>
    /// Returns true if password guessing from this address should be logged now. It is logged at most once per <see cref="ThrottleOptions.Memory"/> period.
    /// </summary>
    public bool IsToBeTold(double now, ThrottleLimits limits)
    {
        lock (_gate)
        {
            if (now - _toldAt < limits.Memory)
            {
                return false;
            }

            _toldAt = now;
            return true;
        }
    }

    /// <summary>Forgets the wrong passwords from this address. Returns true if there were any wrong passwords.</summary>
    public bool Pardon(double now, ThrottleLimits limits)
    {
        lock (_gate)
        {
            var isHeld = _wrong.At(now, ForgottenBy(limits)) > 0;
            (_wrong, _turns, _toldAt) = (default, default, double.NegativeInfinity);
            return isHeld;
        }
    }

    private void Count(double now, ThrottleLimits limits, int more)
    {
        lock (_gate)
        {
            _wrong.Add(now, ForgottenBy(limits), more, 2 * Free(limits));
        }
    }

    private double Free(ThrottleLimits limits) => limits.AddressFree + (_residents * ThrottleLimits.ForEachResident);

    private double ForgottenBy(ThrottleLimits limits) => Free(limits) * limits.ForgottenByAddress;
}
