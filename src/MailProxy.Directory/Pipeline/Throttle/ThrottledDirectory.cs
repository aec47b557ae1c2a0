using MailProxy.Directory.Redis;

namespace MailProxy.Directory.Pipeline.Throttle;

/// <summary>Slows down password guessing (see <see cref="LoginThrottle"/>). Logins are delayed even if the answer comes from the cache.</summary>
internal sealed class ThrottledDirectory(
    IDirectoryProvider directory, ThrottleOptions options, ILogger logger, TimeProvider time, Random random, RedisThrottle? shared = null) :
        DelegatingDirectory(directory)
{
    private readonly LoginThrottle _guard = new(options, time, random, shared);
    private readonly PeerNetworks _exempt = new(options.Exempt);
    private readonly RefusalDelay _refusalDelay = new(time);

    /// <summary>
    /// True if a client that leaves before the answer has guessed wrong, unless it has logged in from its address before.
    /// Stores delay only their refusals, so a guesser need not wait for one.
    /// </summary>
    public bool CountsAbandoned { get; init; }

    public override DecidingFacts DecidesBy => Inner.DecidesBy | DecidingFacts.ClientAddress;

    public override ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        return JudgeAsync(request, cancellationToken);
    }

    public override IReadOnlyList<HeldBack> HeldBack(Func<string, bool> isMeant) => _guard.HeldBack(isMeant);

    public override Task<int> UnblockAsync(string? user, IPAddress? client) => _guard.UnblockAsync(user, client);

    private AuthenticationResult Refuse(ThrottledAttempt attempt, ThrottleRefusal refusal)
    {
        if (refusal == ThrottleRefusal.Busy)
        {
            return new AuthenticationResult(
                AuthenticationOutcome.TemporarilyUnavailable, Detail: "many earlier logins of this user or address still wait for their answer");
        }

        if (refusal == ThrottleRefusal.Address && _guard.IsToBeTold(attempt))
        {
            ThrottleLog.Guessing(logger, attempt.Key.Address.ToString());
        }

        _guard.Refused(attempt, refusal);
        return new AuthenticationResult(AuthenticationOutcome.Throttled, Detail: ThrottledLogins.ReasonOf(refusal));
    }

    private async ValueTask<AuthenticationResult> JudgeAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var isVerified = request.IsVouched || request.IsRepeated || request.Proof is { IsVerified: true };
        if (isVerified || (!_exempt.IsEmpty && _exempt.Contains(request.Client)))
        {
            // This login is not throttled, for one of two reasons. The client's IP address may be exempt. Or the client's identity was already verified, so the
            // client is not guessing a password.
            return await Inner.AuthenticateAsync(request, cancellationToken);
        }

        var attempt = _guard.Begin(request);
        var entry = await _guard.EnterAsync(attempt, cancellationToken);
        if (entry.Refusal != ThrottleRefusal.None)
        {
            return Refuse(attempt, entry.Refusal);
        }

        var (hasVerdict, isRefused, isPending) = (false, false, false);
        var began = time.GetTimestamp();
        AuthenticationResult result;
        try
        {
            result = await Inner.AuthenticateAsync(request, cancellationToken);
            switch (result.Outcome)
            {
                case AuthenticationOutcome.Authenticated when result is { IsUnchecked: true, User: { } user } && request.ReportsStoreVerdict:
                    result = result with { Pending = new PendingVerdict(_guard, attempt, entry, user.Name) };
                    isPending = true;
                    break;
                case AuthenticationOutcome.Authenticated:
                    _guard.CameIn(attempt, result.User?.Name ?? request.AuthenticationId);
                    hasVerdict = true;
                    break;
                case var _ when result.StoreFault is { MayBeWrongPassword: true }:
                case AuthenticationOutcome.Disabled when result.IsSaidToAnybody:
                case AuthenticationOutcome.WrongPassword or AuthenticationOutcome.NoSuchUser or AuthenticationOutcome.NotAuthorized:
                    _guard.Failed(attempt);
                    (hasVerdict, isRefused) = (true, true);
                    break;
            }
        }
        catch (OperationCanceledException) when (CountsAbandoned && !_guard.IsKnown(attempt))
        {
            _guard.Failed(attempt);
            hasVerdict = true;
            throw;
        }
        finally
        {
            if (!isPending)
            {
                LoginThrottle.Leave(attempt, entry);
            }

            if (!isPending && !hasVerdict)
            {
                attempt.Shared?.Ended();
            }
        }

        if (isRefused)
        {
            await _refusalDelay.WaitAsync(began, cancellationToken);
        }

        return result;
    }
}
