namespace MailProxy.Directory.Pipeline.Access;

/// <summary>
/// Lets a master user log in on behalf of another user, with a name such as <c>alice@example.org*admin</c> (see <see cref="MasterName"/>). The master user's
/// password is checked, so wrong passwords count against the master user. If a user is really called <c>alice@example.org*admin</c>, the name is not split, and
/// the login is a normal one.
/// </summary>
/// <param name="guarded">The directory that checks logins and counts wrong passwords. The directory is disposed together with this object.</param>
/// <param name="users">The directory that is asked whether a user exists. This lookup does not count as a login attempt.</param>
internal sealed class MasterNameDirectory(IDirectoryProvider guarded, IDirectoryProvider users, string separator) : DelegatingDirectory(guarded)
{
    public override ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);

        // The name is not split if the client sent a SASL authorization identity. An authorization identity that equals the login name is ignored, because some
        // programs send the same name in both fields of SASL PLAIN.
        return request is { Proof: null, IsVouched: false, Kind: CredentialKinds.Passwords }
            && (request.AuthorizationId.Length == 0 || request.AuthorizationId == request.AuthenticationId)
            && MasterName.Of(request.AuthenticationId, separator) is { } names
                ? LogInAsync(request, names, cancellationToken) : Inner.AuthenticateAsync(request, cancellationToken);
    }

    private async ValueTask<AuthenticationResult> LogInAsync(AuthenticationRequest request, MasterName names, CancellationToken cancellationToken)
    {
        using var nothing = new Secret([]);
        var whole = await users.AuthenticateAsync(request with { AuthorizationId = "", Secret = nothing, IsVouched = true }, cancellationToken);
        switch (whole.Outcome)
        {
            case AuthenticationOutcome.NoSuchUser:
                request.Trace?.Invoke($"no user has this name, so {names.Master} logs in as {names.User}");
                return await Inner.AuthenticateAsync(
                    request with { AuthenticationId = names.Master, AuthorizationId = names.User }, cancellationToken);
            case AuthenticationOutcome.TemporarilyUnavailable:
                return whole;
            default:
                return await Inner.AuthenticateAsync(request, cancellationToken);
        }
    }
}
