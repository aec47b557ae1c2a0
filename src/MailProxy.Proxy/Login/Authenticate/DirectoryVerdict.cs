namespace MailProxy.Proxy.Login.Authenticate;

internal static class DirectoryVerdict
{
    public static FailureReport? FailureOf(AuthenticationResult result) => result.Outcome switch
    {
        AuthenticationOutcome.Authenticated when result.User is not null => null,
        _ when result.StoreFault is FailureReport ofStore => ofStore,
        AuthenticationOutcome.Disabled when result.IsLocked =>
            new FailureReport(ProxyFailure.UserDisabled, result.Detail, null) { Cause = FailureCause.Locked },
        AuthenticationOutcome.Disabled when !result.IsSaidToAnybody => new FailureReport(ProxyFailure.UserDisabled, result.Detail, null),
        AuthenticationOutcome.Expired => new FailureReport(ProxyFailure.CredentialsExpired, result.Detail, null),
        AuthenticationOutcome.Throttled => Refused(ProxyFailure.Throttled, result.Detail, result),
        AuthenticationOutcome.TemporarilyUnavailable => Refused(ProxyFailure.DirectoryUnavailable, result.Detail, result),
        AuthenticationOutcome.WrongPassword => Refused(ProxyFailure.BadCredentials, ReasonOf(result), result),
        AuthenticationOutcome.NoSuchUser => Refused(ProxyFailure.BadCredentials, ReasonOf(result), result) with { Cause = FailureCause.UnknownUser },
        AuthenticationOutcome.Disabled => Refused(ProxyFailure.BadCredentials, ReasonOf(result), result) with { Cause = FailureCause.Disabled },
        _ => Refused(ProxyFailure.BadCredentials, ReasonOf(result), result) with { Cause = FailureCause.NotAllowed },
    };

    /// <summary>The other way round: the answer of the provider <c>store</c> for a login that was tried at a store.</summary>
    /// <param name="failure">Null if the store has accepted the login.</param>
    public static AuthenticationResult ResultOf(DirectoryUser user, string? store, FailureReport? failure)
    {
        if (failure is null)
        {
            return new(AuthenticationOutcome.Authenticated, user, $"accepted by {store}");
        }

        if (failure.Cause == FailureCause.Locked)
        {
            return new(AuthenticationOutcome.Disabled, user, failure.Detail) { IsLocked = true };
        }

        if (failure.IsAboutCredentials)
        {
            return new(AuthenticationOutcome.WrongPassword, Detail: failure.Detail) { RefusedName = user.Name };
        }

        var outcome = failure.Failure switch
        {
            ProxyFailure.UserDisabled => AuthenticationOutcome.Disabled,
            ProxyFailure.CredentialsExpired => AuthenticationOutcome.Expired,
            _ => AuthenticationOutcome.TemporarilyUnavailable,
        };
        return new(outcome, Detail: failure.Detail, Refusal: failure.Refusal)
        {
            StoreFault = failure,
            HasAnswered = failure.Meaning is not null,
            RefusedName = user.Name,
        };
    }

    private static FailureReport Refused(ProxyFailure failure, string detail, AuthenticationResult result) => new(failure, detail, null, result.Refusal);

    // The reason appears only in the log. The client gets the same answer for every reason, so that it cannot find out which users exist.
    private static string ReasonOf(AuthenticationResult result)
    {
        var reason = result.Outcome switch
        {
            AuthenticationOutcome.NoSuchUser => "unknown user",
            AuthenticationOutcome.WrongPassword => "wrong password",
            AuthenticationOutcome.Disabled => "disabled, whatever the password is",
            _ => "not allowed",
        };
        return result.Detail.Length == 0 ? reason : $"{reason}: {result.Detail}";
    }
}
