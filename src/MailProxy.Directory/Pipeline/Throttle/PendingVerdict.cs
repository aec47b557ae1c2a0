namespace MailProxy.Directory.Pipeline.Throttle;

internal sealed class PendingVerdict : IPendingVerdict
{
    private readonly LoginThrottle _guard;
    private readonly ThrottledAttempt _attempt;
    private readonly ThrottleEntry _entry;
    private readonly string _user;

    // A copy, because the caller may clear its password before the store has answered.
    private readonly Secret _password;
    private bool _isOver;

    public PendingVerdict(LoginThrottle guard, ThrottledAttempt attempt, ThrottleEntry entry, string user)
    {
        (_guard, _entry, _user) = (guard, entry, user);
        _password = new Secret(attempt.Guess.ToArray());
        _attempt = attempt with { Guess = _password.Octets };
    }

    public void Accepted()
    {
        if (IsFirstEnd())
        {
            _guard.CameIn(_attempt, _user);
            Leave();
        }
    }

    public void Refused()
    {
        if (IsFirstEnd())
        {
            _guard.Failed(_attempt);
            Leave();
        }
    }

    public void Abandoned()
    {
        if (_guard.IsKnown(_attempt))
        {
            Dispose();
        }
        else
        {
            Refused();
        }
    }

    public void Dispose()
    {
        if (IsFirstEnd())
        {
            _attempt.Shared?.Ended();
            Leave();
        }
    }

    private bool IsFirstEnd() => !Interlocked.Exchange(ref _isOver, true);

    private void Leave()
    {
        LoginThrottle.Leave(_attempt, _entry);
        _password.Dispose();
    }
}
