using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Http.SignIn;

namespace MailProxy.Http.Users;

/// <summary>
/// Authenticates a request by Basic credentials, a bearer token or the cookie of the sign-in page. If authentication fails, sends the error response.
/// </summary>
/// <param name="sessions">The users who signed in on the page; null if there is no such page.</param>
internal sealed class UserAuthentication(IUserDirectory directory, string realm, ILogger logger, TimeProvider time, SignInSessions? sessions = null)
{
    private readonly RefusalPace _refusals = new(logger, time);

    /// <summary>Creates the request with which the directory checks a name and a password.</summary>
    public static AuthenticationRequest RequestFor(HttpContext context, string user, Secret password) =>
        new(user, "", password, "PLAIN", "http", context.Client(), context.Request.IsHttps);

    /// <summary>Returns the directory's answer, or null if it has refused. The client has then already got the error response.</summary>
    public async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext context)
    {
        if (!await IsSafeAsync(context))
        {
            return null;
        }

        if (RequestOf(context) is not { } request)
        {
            return sessions is null ? await ChallengeAsync(context) : await FindSignedInAsync(context, sessions);
        }

        using var secret = request.Secret;
        var result = await AskAsync(request with { ReportsStoreVerdict = true }, context.RequestAborted);
        if (result is { Outcome: AuthenticationOutcome.Authenticated, User: not null })
        {
            if (result.IsUnchecked)
            {
                // The store might take the name as it was typed for another user, such as a locked one.
                context.Request.Headers.Authorization = new BasicCredentials(result.User.Name, secret).ToHeader();
                AwaitStoreVerdict(context, request, result.Pending);
            }

            return result;
        }

        await RefuseAsync(context, result, request.Kind == CredentialKinds.Tokens);
        return null;
    }

    /// <summary>Returns false if the request uses plain HTTP and does not come from this machine. The client has then already got the error response.</summary>
    public async Task<bool> IsSafeAsync(HttpContext context)
    {
        var client = context.Connection.RemoteIpAddress;
        if (context.Request.IsHttps || IsLoopback(client))
        {
            return true;
        }

        if (context.Request.Headers.Authorization.Count > 0 && _refusals.Takes(client is null ? null : new IPEndPoint(client, 0)))
        {
            logger.LogInformation("HTTP: login from {Client} refused: it was not encrypted", client);
        }

        // The answer is 403, because 401 would ask the client to send its password in clear.
        await Refusals.ForbiddenAsync(context, "Use HTTPS.");
        return false;
    }

    /// <summary>The name of an accepted user for the log. If only the store checks the password, the name is as the client has typed it.</summary>
    public string LoggedNameOf(AuthenticationResult accepted) => directory.MayLog(accepted.User!.Name, accepted) ? accepted.User.Name : TypedName.Hidden;

    /// <summary>Checks a password that no store will get. It is refused if the directory leaves it to the store.</summary>
    public async ValueTask<AuthenticationResult> CheckAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var result = await AskAsync(request with { ReportsStoreVerdict = true }, cancellationToken);
        if (result.Outcome != AuthenticationOutcome.Authenticated || CredentialCheck.Of(result, isSentToStore: false) != CheckedBy.Nobody)
        {
            return result;
        }

        result.Pending?.Dispose();
        logger.LogError("HTTP: on the sign-in page, {Problem}. {Advice}", CredentialCheck.NobodyChecks, CredentialCheck.Advice);
        return new(AuthenticationOutcome.TemporarilyUnavailable);
    }

    // Asks the directory, and logs failures.
    private async ValueTask<AuthenticationResult> AskAsync(AuthenticationRequest request, CancellationToken cancellationToken)
    {
        var result = await directory.AuthenticateAsync(request, cancellationToken);
        if (result is not { Outcome: AuthenticationOutcome.Authenticated, User: { } user })
        {
            LogFailure(request, result);
        }
        else if (result.Actor is { } master && request.Kind == CredentialKinds.Passwords)
        {
            logger.LogInformation("HTTP: {Master} from {Client} logs in as {User}", master.Name, request.Client?.Address, user.Name);
        }

        return result;
    }

    private async Task<AuthenticationResult?> FindSignedInAsync(HttpContext context, SignInSessions signedIn)
    {
        if (await signedIn.FindAsync(context) is not { } credentials)
        {
            return await ChallengeAsync(context);
        }

        if (signedIn.IsForged(context.Request))
        {
            await Refusals.ForbiddenAsync(context, "Another website sent this request.");
            return null;
        }

        using var password = new Secret(Encoding.UTF8.GetBytes(credentials.Password));
        var result = await CheckAsync(RequestFor(context, credentials.LoginName, password) with { IsRepeated = true }, context.RequestAborted);
        if (result.Outcome == AuthenticationOutcome.Authenticated && result.User?.Name == credentials.User)
        {
            return result;
        }

        if (result.Outcome == AuthenticationOutcome.TemporarilyUnavailable)
        {
            await RefuseAsync(context, result, isToken: false);
            return null;
        }

        // The password or the account has changed since the user signed in. The sign-in page tells the user more.
        SignInSessions.Drop(context);
        return await ChallengeAsync(context);
    }

    private async Task<AuthenticationResult?> ChallengeAsync(HttpContext context)
    {
        if (sessions is null || !SignInSessions.TrySendToPage(context))
        {
            await Refusals.UnauthorizedAsync(context, realm, directory.Takes);
        }

        return null;
    }

    // With a bearer token, the request's user name stays empty, because the token identifies the user.
    private static AuthenticationRequest? RequestOf(HttpContext context)
    {
        string? header = context.Request.Headers.Authorization;
        return header is null ? null : BearerCredentials.TryParse(header) is { } token
            ? RequestFor(context, "", token) with { Mechanism = "BEARER" }
            : BasicCredentials.TryParse(header) is { } basic ? RequestFor(context, basic.User, basic.Password) : null;
    }

    private static bool IsLoopback(IPAddress? address) =>
        address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    private void AwaitStoreVerdict(HttpContext context, AuthenticationRequest request, IPendingVerdict? pending) => StoreVerdict.Await(
        context, pending, time, () => LogFailure(request, new(AuthenticationOutcome.WrongPassword, Detail: "the store answered 401")));

    private void LogFailure(AuthenticationRequest request, AuthenticationResult result)
    {
        var user = TypedName.ForLog(request.AuthenticationId);
        if (!directory.MayLog(request.AuthenticationId, result))
        {
            user = TypedName.Hidden;
            result = result with { Detail = TypedName.Without(request.AuthenticationId, result.Detail) };
        }

        var isUnanswered = result.Outcome is AuthenticationOutcome.TemporarilyUnavailable or AuthenticationOutcome.Authenticated;
        if (isUnanswered && _refusals.Takes(request.Client))
        {
            logger.LogWarning("HTTP: the directory cannot answer: {Detail} (user <{User}> from {Client})", result.Detail, user, request.Client?.Address);
        }
        else if (!isUnanswered && !request.IsRepeated && _refusals.Takes(request.Client))
        {
            // fail2ban blocks addresses that appear in this log line. The line is not written for users with a valid sign-in cookie, because they are not
            // guessing passwords.
            logger.LogInformation(
                "HTTP: login from {Client} failed: {Outcome} (user <{User}>, {Detail})", request.Client?.Address, result.Outcome, user, result.Detail);
        }
    }

    private Task RefuseAsync(HttpContext context, AuthenticationResult result, bool isToken)
    {
        var refusal = Refusal.Of(result, isToken);
        refusal.AddRetryAfter(context);
        return refusal.Status != StatusCodes.Status401Unauthorized
            ? Refusals.AnswerAsync(context, refusal.Status, refusal.Text)
            : isToken ? Refusals.InvalidTokenAsync(context, realm) : Refusals.UnauthorizedAsync(context, realm, directory.Takes);
    }
}
