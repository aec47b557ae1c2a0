namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Counts the wrong passwords for one user. Only passwords from IP addresses where the user has never logged in are counted.</summary>
internal sealed class UserRecord
{
    private readonly Lock _gate = new();
    private readonly RunningAttempts _trying = new();
    private Tally _wrong;
    private Turns _newcomers;
    private Turns _others;

    /// <summary>
    /// Begins an attempt. Returns the seconds to wait before the attempt, or null if the attempt is refused. If the attempt is allowed, the caller must call
    /// <see cref="Leave"/> when the attempt ends.
    /// </summary>
    /// <param name="now">The current time in seconds.</param>
    /// <param name="isNew">
    /// True if nobody has tried to log in as this user from the client's address before. Such first attempts have their own queue. So the real user can log in
    /// from a new address even while attackers keep guessing from many other addresses.
    /// </param>
    /// <param name="isBusy">True if the attempt is refused only until running ones have ended.</param>
    public double? Enter(double now, ThrottledAttempt attempt, bool isNew, ThrottleLimits limits, Chance chance, out bool isBusy)
    {
        lock (_gate)
        {
            // One password is one guess, from however many addresses it comes.
            var others = _trying.Different - (_trying.Contains(attempt.Mark) ? 1 : 0);
            var room = limits.UserFree - (_wrong.At(now, limits.ForgottenByUser) + 1);
            isBusy = attempt.IsProof && room >= 0 && others > room;
            if (isBusy)
            {
                return null;
            }

            var wait = 0.0;
            if (others > room)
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

            _trying.Add(attempt.Mark);
            return wait;
        }
    }

    public void Leave(int mark)
    {
        lock (_gate)
        {
            _trying.Remove(mark);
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
