using System.Numerics;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace MailProxy.Store.Moves;

/// <summary>
/// Answers requests below <c>/moves/</c>. Only operators may run the steps of a move. Trusted stores may also send the requests that
/// copy a user's mail, and proxies those of <c>status</c>. Every refusal is <c>application/problem+json</c> with a code, and a sentence that says what to do.
/// </summary>
internal sealed class MoveRoutes(StoreMoves moves, StoreAccess access, ILogger logger)
{
    private const int MaxMoveLength = 64;
    private const int MaxLeaseSeconds = 600;
    private const int MaxWaitSeconds = 30;

    // The maximum number of users in an answer. The JSON for this many users takes at most a few hundred kilobytes.
    private const int MaxPage = 1_000;

    // The digests of about 20 million messages.
    private const int MaxProofOctets = 1024 * 1024 * 1024;

    // When the path /moves/users/{user}/... is split at each slash, the user's name is at this index.
    private const int UserSegment = 3;

    private delegate Task<IResult> Step(HttpContext context, string user, CancellationToken cancellationToken);

    // Who may send a request. An operator may send each.
    private enum Caller
    {
        Operator,
        Store,
        Proxy,
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        const string User = "/moves/users/{user}";
        routes.MapGet(User, Guard((_, user, _) => Task.FromResult(State(moves.Get(user)))));
        routes.MapPut(User + "/hold", Guard(HoldAsync));
        routes.MapDelete(User + "/hold", Guard(ByMove(moves.ReleaseAsync)));
        routes.MapPost(User + "/pull", Guard(PullAsync));
        routes.MapGet(User + "/pull", Guard(GetPullAsync));
        routes.MapPost(User + "/activate", Guard(ActivateAsync));
        routes.MapPut(User + "/fence", Guard(FenceAsync));
        routes.MapDelete(User + "/fence", Guard(UnfenceAsync));
        routes.MapPut(User + "/merged", Guard(NoteMergedAsync));
        routes.MapPost(User + "/erase", Guard(EraseAsync));
        routes.MapDelete(User + "/staged", Guard(DropWithoutProofAsync));
        routes.MapPost(User + "/staged", Guard(DropAsync));
        routes.MapPost(User + "/left-behind", Guard(PurgeAsync));
        routes.MapPost(User + "/prepare", Guard(PrepareAsync));
        routes.MapGet("/moves/users", Guard(ListUsersAsync, isOfUser: false));
        routes.MapPut("/moves/newcomers", Guard(CloseToNewcomersAsync, isOfUser: false));
        routes.MapDelete("/moves/newcomers", Guard(OpenToNewcomersAsync, isOfUser: false));
        routes.MapGet(User + "/push/{mailbox}", Guard(PushAsync));
        routes.MapPost(User + "/push/{mailbox}", Guard(PushAsync));
        routes.MapPost(User + "/push", Guard(EndPushAsync));
        routes.MapPost(User + "/lists", Guard(ListPushedAsync));
        routes.MapGet(
            "/moves/room",
            Guard(async (_, _, stop) => Results.Json(await moves.Census.ReadAsync(stop), MoveJson.Default.StoreTotals), Caller.Proxy, isOfUser: false));
        var exports = new ExportRoutes(moves);
        routes.MapGet(User + "/export", Guard((context, user, _) => exports.Head(context, user, MoveOf(context)), Caller.Store));
        routes.MapGet(User + "/export/taken", Guard((context, user, _) => exports.Deliveries(context, user), Caller.Store));
        routes.MapGet(User + "/export/{mailbox}", Guard(exports.Changes, Caller.Store));
        routes.MapGet(User + "/export/{mailbox}/uids", Guard(exports.Uids, Caller.Store));
        routes.MapGet(User + "/export/{mailbox}/{uid}", Guard(exports.Content, Caller.Store));
        routes.MapGet(User + "/export/{mailbox}/digests", Guard(OnDisk(exports.Digests), Caller.Store));
        var copies = new CopyRoutes(moves);
        routes.MapGet(User + "/copies", Guard(OnDisk((_, user) => copies.Describe(user))));
        routes.MapGet(User + "/holding", Guard(OnDisk((_, user) => copies.DescribeAll(user))));
        routes.MapGet("/moves/holdings", Guard(OnDisk((context, _) => copies.ListHoldings(context)), isOfUser: false));
        routes.MapGet(User + "/mail", Guard(OnDisk(copies.ReadMail)));
        routes.MapGet("/moves/left-behind", Guard(OnDisk((context, _) => copies.ListLeftBehind(context)), isOfUser: false));
        routes.MapGet("/moves/set-aside", Guard(OnDisk((_, _) => copies.ListSetAside()), Caller.Proxy, isOfUser: false));
        routes.MapGet("/moves/set-aside/{name}", Guard(OnDisk((context, _) => copies.ReadSetAside(context)), isOfUser: false));
        routes.MapDelete("/moves/set-aside/{name}", Guard(OnDisk((context, _) => copies.DeleteSetAside(context)), isOfUser: false));
        routes.MapPut("/moves/set-aside/{name}/restored", Guard(OnDisk((context, _) => copies.NoteRestored(context)), isOfUser: false));
    }

    internal static IResult Problem(int status, string title, string detail, string? code = null)
    {
        var problem = new MoveProblem(status, title, detail, code ?? RefusalCodes.OfStatus(status));
        return Results.Json(problem, MoveJson.Default.MoveProblem, "application/problem+json", status);
    }

    /// <summary>Reads a number that has no sign. If the text is not such a number, returns the given default value.</summary>
    internal static T Number<T>(string? digits, T otherwise)
        where T : INumberBase<T> => T.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : otherwise;

    private static IResult State(UserMoveState state) => Results.Json(state, MoveJson.Default.UserMoveState);

    private static string MoveOf(HttpContext context) => Checked(context.Request.Query["move"].ToString());

    private static string Checked(string? move) =>
        move is { Length: > 0 and <= MaxMoveLength } && move.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-')
            ? move
            : throw new BadHttpRequestException($"Name the move: 1 to {MaxMoveLength} letters, digits, '.', '_' and '-'.");

    private static string CheckedHold(string? hold) =>
        hold is { Length: > 0 and <= MaxMoveLength } ? hold : throw new BadHttpRequestException("Name the hold under which the last pull was complete.");

    private static async Task<IResult> WithLeaseAsync(int seconds, Func<TimeSpan, Task<IResult>> step) =>
        seconds is < 1 or > MaxLeaseSeconds
            ? Problem(400, "Bad lease", $"leaseSeconds is {seconds}; it must be between 1 and {MaxLeaseSeconds}.")
            : await step(TimeSpan.FromSeconds(seconds));

    private static Step ByMove(Func<string, string, CancellationToken, Task<UserMoveState>> step) =>
        async (context, user, cancellationToken) => State(await step(user, MoveOf(context), cancellationToken));

    // Reading the disk must not run on a network thread.
    private static Step OnDisk(Func<HttpContext, string, IResult> step) => async (context, user, stop) =>
    {
        try
        {
            return await Task.Run(() => step(context, user), stop);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw StoreFaultException.From(error, "using its disk");
        }
    };

    private static IResult Deleted(DeletionResult result) => Results.Json(result, MoveJson.Default.DeletionResult);

    private static async Task<DeletionRequest> ReadProofAsync(HttpContext context, CancellationToken stop)
    {
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = MaxProofOctets;
        var request = await ReadAsync(context, MoveJson.Default.DeletionRequest, stop);
        Checked(request.Move);
        if (request.Live is not { Folders: { } folders, Scripts: not null } || folders.Any(one => one?.Name is null || one.Messages is null))
        {
            throw new BadHttpRequestException("Give live.scripts, and live.folders with their names and messages.");
        }

        return request;
    }

    private static async Task<T> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        await JsonSerializer.DeserializeAsync(context.Request.Body, type, cancellationToken) ?? throw new BadHttpRequestException("The request has no body.");

    // Reads the user's name from the raw request target. ASP.NET's routing is not used, because it decodes %25 but not %2F. It would turn both %2F and %252F
    // into %2F.
    private static string? UserOf(HttpContext context)
    {
        var target = context.Features.Get<IHttpRequestFeature>()!.RawTarget.Split('?')[0].Split('/');
        return target.Length > UserSegment && CanonicalUser.TryParse(Uri.UnescapeDataString(target[UserSegment]), out var user) ? user : null;
    }

    private RequestDelegate Guard(Step step, Caller caller = Caller.Operator, bool isOfUser = true) => async context =>
    {
        var result = await AnswerAsync(context, step, caller, isOfUser);
        await result.ExecuteAsync(context);
    };

    // Returns what the client lacks, or null.
    private string? RefusalOf(ConnectionInfo client, Caller caller)
    {
        var certificate = client.ClientCertificate;
        if (access.IsOperator(certificate) || access.AllowsClear(client.RemoteIpAddress))
        {
            return null;
        }

        var isProxy = access.IsTrusted(certificate);
        if ((caller == Caller.Proxy && isProxy) || (caller == Caller.Store && access.IsTrustedStore(certificate)))
        {
            return null;
        }

        if (isProxy)
        {
            return "Only the nodes in this store's Access:TrustedOperators may do this. Run the command at an operations node.";
        }

        return $"Show a certificate that is named in this store's Access:{(caller == Caller.Store ? "TrustedStores" : "TrustedClients")}.";
    }

    private async Task<IResult> AnswerAsync(HttpContext context, Step step, Caller caller, bool isOfUser)
    {
        if (RefusalOf(context.Connection, caller) is { } refusal)
        {
            MoveLog.NotTrusted(logger, context.Request.Path);
            return Problem(403, "Not trusted", refusal);
        }

        // A proxy passes users' requests on with its own certificate.
        if (context.Request.Headers.ContainsKey(Http.StoreHttpServer.UserHeader))
        {
            MoveLog.NotTrusted(logger, context.Request.Path);
            return Problem(403, "Not trusted", "Users may not use the move API.");
        }

        if ((isOfUser ? UserOf(context) : "") is not { } user)
        {
            return Problem(400, "No user", "Name the user as local@domain.");
        }

        try
        {
            return await step(context, user, context.RequestAborted);
        }
        catch (Exception exception) when (exception is BadHttpRequestException or JsonException or PullFailedException or EndOfStreamException)
        {
            return Problem(400, "Bad request", exception.Message);
        }
        catch (StoreFaultException fault)
        {
            var move = context.Request.Query["move"].ToString();
            MoveLog.Refused(logger, move.Any(char.IsControl) ? "" : move, user, context.Request.Method + " " + context.Request.Path, fault.Message);
            return fault.Kind switch
            {
                StoreFaultKind.MoveConflict => Problem(409, "Conflict", fault.Message),
                StoreFaultKind.MailParted => Problem(409, "Conflict", fault.Message, RefusalCodes.Parted),
                StoreFaultKind.Limit => Problem(400, "Limit", fault.Message),
                StoreFaultKind.TooManyPulls => Problem(503, "Temporary failure", fault.Message, RefusalCodes.Busy),
                _ => Problem(503, "Temporary failure", fault.Message),
            };
        }
    }

    private async Task<IResult> HoldAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(context, MoveJson.Default.HoldRequest, cancellationToken);
        return await WithLeaseAsync(
            request.LeaseSeconds, async lease => State(await moves.HoldAsync(user, Checked(request.Move), lease, cancellationToken)));
    }

    private Task<IResult> ListUsersAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var query = context.Request.Query;
        var most = Math.Clamp(Number(query["limit"], MaxPage), 1, MaxPage);
        var withSizes = bool.TryParse(query["sizes"], out var asked) && asked;

        // Listing users reads the disk, so it must not run on a network thread.
        var (after, since) = (query["after"].ToString(), query["since"].ToString());
        return Task.Run(() => Results.Json(moves.List(after, most, withSizes, cancellationToken, since), MoveJson.Default.StoreUserPage), cancellationToken);
    }

    private async Task<IResult> OpenToNewcomersAsync(HttpContext context, string user, CancellationToken cancellationToken) =>
        Results.Json(await moves.OpenToNewcomersAsync(MoveOf(context), cancellationToken), MoveJson.Default.NewcomersState);

    private async Task<IResult> CloseToNewcomersAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(context, MoveJson.Default.NewcomersRequest, cancellationToken);
        return await WithLeaseAsync(
            request.LeaseSeconds,
            async lease => Results.Json(await moves.CloseToNewcomersAsync(Checked(request.Move), lease, cancellationToken), MoveJson.Default.NewcomersState));
    }

    private async Task<IResult> PullAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(context, MoveJson.Default.PullRequest, cancellationToken);

        // This store will connect to whatever host the request names. So that host must be verified by TLS, with the configured CAs. Plain HTTP is allowed only
        // on loopback, and only if the settings permit clear text.
        if (!Uri.TryCreate(request.From, UriKind.Absolute, out var from) || from.UserInfo.Length > 0 || from.PathAndQuery != "/" || from.Fragment.Length > 0
            || !(from.Scheme == Uri.UriSchemeHttps || (from is { Scheme: "http", IsLoopback: true } && access.AllowsClear(context.Connection.RemoteIpAddress))))
        {
            return Problem(400, "Bad source", "Give the source's address as https://host:port.");
        }

        var progress = await moves.PullAsync(user, Checked(request.Move), from, cancellationToken, request.SkipDamaged);
        return Results.Json(progress, MoveJson.Default.PullProgress, statusCode: StatusCodes.Status202Accepted);
    }

    private async Task<IResult> PushAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var (mailbox, validity) = (Number(context.Request.RouteValues["mailbox"] as string, 0UL), Number(context.Request.Query["uidValidity"], 0U));
        if (mailbox == 0 || validity == 0)
        {
            return Problem(400, "Bad mailbox", "Give the mailbox's number and uidValidity, both above 0.");
        }

        using var push = await moves.OpenPushAsync(user, MoveOf(context), cancellationToken);
        if (HttpMethods.IsGet(context.Request.Method))
        {
            var withDigests = bool.TryParse(context.Request.Query["digests"], out var asked) && asked;
            return Results.Json(await push.ListAsync(mailbox, validity, withDigests, cancellationToken), MoveJson.Default.PushedMailbox);
        }

        // The body comes as fast as the other server sends it.
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = null;
        context.Features.Get<Microsoft.AspNetCore.Server.Kestrel.Core.Features.IHttpMinRequestBodyDataRateFeature>()?.MinDataRate = null;
        await push.AddAsync(mailbox, validity, context.Request.Body, cancellationToken);
        return State(moves.Get(user));
    }

    private async Task<IResult> ListPushedAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var names = await ReadAsync(context, MoveJson.Default.PushedNameArray, cancellationToken);
        if (names.Length > PushedName.MaxPerRequest || Array.Exists(names, name => name is not { Mailbox: > 0, UidValidity: > 0 }))
        {
            return Problem(400, "Bad mailbox", $"Give at most {PushedName.MaxPerRequest} mailboxes, each with a number and a uidValidity above 0.");
        }

        using var push = await moves.OpenPushAsync(user, MoveOf(context), cancellationToken);
        var copies = new PushedMailbox[names.Length];
        for (var i = 0; i < names.Length; i++)
        {
            copies[i] = await push.ListAsync(names[i].Mailbox, names[i].UidValidity, withDigests: false, cancellationToken);
        }

        return Results.Json(copies, MoveJson.Default.PushedMailboxArray);
    }

    private async Task<IResult> EndPushAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = PullSource.MaxAnswerOctets;
        var end = await ReadAsync(context, MoveJson.Default.PushEnd, cancellationToken);
        using var push = await moves.OpenPushAsync(user, MoveOf(context), cancellationToken);
        return State(moves.Get(user, await push.EndAsync(user, end, cancellationToken)));
    }

    private async Task<IResult> UnfenceAsync(HttpContext context, string user, CancellationToken stop)
    {
        var evenIfPurged = bool.TryParse(context.Request.Query["evenIfPurged"], out var asked) && asked;
        return State(await moves.UnfenceAsync(user, MoveOf(context), stop, evenIfPurged));
    }

    private async Task<IResult> NoteMergedAsync(HttpContext context, string user, CancellationToken stop)
    {
        await moves.Engine.Moves.NoteMergedAsync(user, await ReadAsync(context, MoveJson.Default.InboxCounters, stop), stop);
        return State(moves.Get(user));
    }

    private async Task<IResult> EraseAsync(HttpContext context, string user, CancellationToken stop) =>
        Deleted(await moves.EraseAsync(user, MoveOf(context), stop));

    private async Task<IResult> PrepareAsync(HttpContext context, string user, CancellationToken stop) =>
        Deleted(await moves.PrepareAsync(user, MoveOf(context), stop));

    private async Task<IResult> PurgeAsync(HttpContext context, string user, CancellationToken stop)
    {
        var request = await ReadProofAsync(context, stop);
        return Deleted(await moves.PurgeAsync(user, request, stop));
    }

    private async Task<IResult> DropAsync(HttpContext context, string user, CancellationToken stop)
    {
        var request = await ReadProofAsync(context, stop);
        if (request.IsDryRun)
        {
            return Problem(400, "No dry run", "Only the purge of an old copy has a dry run.");
        }

        return Deleted(await moves.DropStagedAsync(user, request.Move, request.Live, stop));
    }

    private async Task<IResult> DropWithoutProofAsync(HttpContext context, string user, CancellationToken stop) =>
        State(moves.Get(user, (await moves.DropStagedAsync(user, MoveOf(context), source: null, stop)).Files));

    private async Task<IResult> GetPullAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var wait = TimeSpan.FromSeconds(Math.Min(Number(context.Request.Query["wait"], 0), MaxWaitSeconds));
        return Results.Json(await moves.GetPullAsync(user, MoveOf(context), wait, cancellationToken), MoveJson.Default.PullProgress);
    }

    private async Task<IResult> ActivateAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(context, MoveJson.Default.ActivateRequest, cancellationToken);
        return State(await moves.ActivateAsync(user, Checked(request.Move), CheckedHold(request.Hold), cancellationToken));
    }

    private async Task<IResult> FenceAsync(HttpContext context, string user, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(context, MoveJson.Default.FenceRequest, cancellationToken);
        Checked(request.Move);
        CheckedHold(request.Hold);
        if (request.To is not { Store.Length: > 0, Host: { Length: > 0 and <= 255 } host } to || Uri.CheckHostName(host) == UriHostNameType.Unknown
            || (to.Store + host).Any(char.IsControl) || new[] { to.ImapPort, to.Pop3Port, to.LmtpPort }.Any(port => port is < 1 or > 65_535))
        {
            return Problem(400, "Bad target", "Give to.store, to.host (a host name or an address) and the ports, each between 1 and 65535 or null.");
        }

        if (to.Store == moves.StoreId)
        {
            return Problem(400, "Bad target", "This is the store where the user is. Name the new store.");
        }

        return State(await moves.FenceAsync(user, request, cancellationToken));
    }
}
