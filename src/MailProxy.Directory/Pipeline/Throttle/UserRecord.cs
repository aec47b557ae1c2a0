namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Counts the wrong passwords for one user. Only passwords from IP addresses where the user has never logged in are counted.</summary>
internal sealed class UserRecord
{
    private readonly Lock _gate = new();
    private Tally _wrong;
    private Turns _newcomers;
    private Turns _others;
    private int _trying;

    /// <summary>
    /// Begins an attempt. Returns the seconds to wait before the attempt, or null if the attempt is refused. If the attempt is allowed, the caller must call
    /// <see cref="Leave"/> when the attempt ends.
    /// </summary>
    /// <param name="now">The current time in seconds.</param>
    /// <param name="isNew">
    /// True if nobody has tried to log in as this user from the client's address before. Such first attempts have their own queue. So the real user can log in
    /// from a new address even while attackers keep guessing from many other addresses.
    /// </param>
    public double? Enter(double now, bool isNew, ThrottleLimits limits, Chance chance)
    {
        lock (_gate)
        {
            var wait = 0.0;
            if (_wrong.At(now, limits.ForgottenByUser) + _trying + 1 > limits.UserFree)
            {
                var turn = isNew
                    ? _newcomers.Take(now, limits.NewcomerTurn(chance.Next()), limits.Patience)
                    : _others.Take(now, 1 / limits.ForgottenByUser, limits.Patience);
                if (turn is null)
                {
                    return null;
                }

                wait = turn.Value;
            }

            _trying++;
            return wait;
        }
    }

    public void Leave()
    {
        lock (_gate)
        {
            _trying--;
        }
    }

    /// <summary>Adds new wrong passwords to the count. Pass a negative number to take the real user's own mistakes off the count.</summary>
    public void Count(double now, int more, ThrottleLimits limits)
    {
        lock (_gate)
        {
            _wrong.Add(now, limits.ForgottenByUser, more, 2 * limits.UserFree);
        }
    }
}
