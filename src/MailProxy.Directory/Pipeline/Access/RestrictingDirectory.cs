using MailProxy.Directory.Providers.OAuth;

namespace MailProxy.Directory.Pipeline.Access;

/// <summary>
/// Refuses a login if the user's access rules forbid it, or if no provider can check the kind of credentials that the client sent. The access rules are also
/// applied to answers from the cache, because a rule may accept one client and refuse another.
/// </summary>
internal sealed class RestrictingDirectory(IDirectoryProvider provider) : DelegatingDirectory(provider)
{
    public override DecidingFacts DecidesBy => Inner.DecidesBy | DecidingFacts.ClientAddress;

    public override ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        if ((Inner.Takes & request.Kind) == 0)
        {
            return new(WithError(
                request, new AuthenticationResult(
                    AuthenticationOutcome.NoSuchUser, Detail: $"no provider takes {request.Kind.ToString().ToLowerInvariant()} ({request.Mechanism})")));
        }

        var asking = Inner.AuthenticateAsync(request, cancellationToken);

        // An answer from the cache is returned without await, because await would allocate memory.
        return asking.IsCompletedSuccessfully ? new(Judge(request, asking.Result)) : JudgeAsync(request, asking);
    }

    /// <summary>
    /// Finds out whether a user could log in, without checking a password. The request goes through this class's AuthenticateAsync, so that the user's access
    /// rules apply.
    /// </summary>
    public override ValueTask<AuthenticationResult> InspectAsync(string user, string protocol, CancellationToken cancellationToken) =>
        AuthenticateAsync(AuthenticationRequest.ForInspection(user, protocol), cancellationToken);

    private static async ValueTask<AuthenticationResult> JudgeAsync(AuthenticationRequest request, ValueTask<AuthenticationResult> asking) =>
        Judge(request, await asking);

    private static AuthenticationResult Judge(AuthenticationRequest request, AuthenticationResult result) =>
        WithError(request, AccessRules.Judge(request, result));

    // If a token is refused, the client first gets an error as a SASL challenge, and then the failure reply (RFC 7628 3.2.2). After a temporary fault, this
    // challenge is not sent, because the token may be valid.
    private static AuthenticationResult WithError(AuthenticationRequest request, AuthenticationResult result) =>
        request.Kind != CredentialKinds.Tokens || result.LastChallenge is not null
            || result.Outcome is AuthenticationOutcome.Authenticated or AuthenticationOutcome.TemporarilyUnavailable or AuthenticationOutcome.Throttled
            || BearerError.Of(request.Mechanism) is not { } error
                ? result
                : result with { LastChallenge = error };
}
