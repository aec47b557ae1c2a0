using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using MailProxy.Routing.Catalog;

namespace MailProxy.MoveApi;

/// <summary>
/// A client for the move API of one store. The caller can safely repeat every request. A request that is refused or fails throws
/// <see cref="StoreMoveException"/>.
/// </summary>
/// <param name="http">An HTTP client that has the address of the store's HTTPS listener, and a certificate that the store trusts. The caller must dispose this
/// client.</param>
public sealed class StoreMoveClient(HttpClient http)
{
    private const string Newcomers = "/moves/newcomers";
    private const string SetAside = "/moves/set-aside";

    // The time limit for one item of a stream of mail.
    private static readonly TimeSpan Stall = TimeSpan.FromMinutes(10);

    /// <summary>Returns the user's state at this store: served, held (paused during a move) or moved away.</summary>
    public Task<UserMoveState> GetAsync(string user, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Get, Path(user, ""), null, cancellationToken);

    /// <summary>
    /// Begins or renews a hold: for a while, the source store does not serve the user. When the task completes, the source store has ended the user's sessions.
    /// </summary>
    public Task<UserMoveState> HoldAsync(string user, HoldRequest request, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Put, Path(user, "/hold"), request, cancellationToken);

    /// <summary>Ends a hold, so that the source store serves the user again.</summary>
    public Task<UserMoveState> ReleaseAsync(string user, string move, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Delete, Path(user, "/hold", move), null, cancellationToken);

    /// <summary>
    /// Begins to copy the user's mail to the target store. If a pull is already running, returns its progress. Call <see cref="GetPullAsync"/> to learn when
    /// the pull has ended.
    /// </summary>
    public Task<PullProgress> PullAsync(string user, PullRequest request, CancellationToken cancellationToken) =>
        SendAsync<PullProgress>(HttpMethod.Post, Path(user, "/pull"), request, cancellationToken);

    /// <summary>
    /// Returns the progress of the move's latest pull, which copies the user's mail. The store waits up to <paramref name="waitSeconds"/> (30 at most) for the
    /// pull to end.
    /// </summary>
    public Task<PullProgress> GetPullAsync(string user, string move, int waitSeconds, CancellationToken cancellationToken) =>
        SendAsync<PullProgress>(
            HttpMethod.Get, Path(user, "/pull", move) + string.Create(CultureInfo.InvariantCulture, $"&wait={waitSeconds}"), null, cancellationToken);

    /// <summary>Makes the source store refuse the user, and refer clients to the target store.</summary>
    public Task<UserMoveState> FenceAsync(string user, FenceRequest request, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Put, Path(user, "/fence"), request, cancellationToken);

    /// <summary>
    /// Undoes <see cref="FenceAsync"/>, so that the source store serves the user again. The caller must make sure that the target store does not serve the
    /// user.
    /// </summary>
    public Task<UserMoveState> UnfenceAsync(string user, string move, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Delete, Path(user, "/fence", move), null, cancellationToken);

    /// <summary>The same, also if the old copy has been purged.</summary>
    public Task<UserMoveState> LiftFenceAsync(string user, string move, CancellationToken stop) =>
        SendAsync<UserMoveState>(HttpMethod.Delete, Path(user, "/fence", move) + "&evenIfPurged=true", null, stop);

    /// <summary>Sets <see cref="Holding.MergedInto"/>.</summary>
    public Task<UserMoveState> NoteMergedAsync(string user, InboxCounters into, CancellationToken stop) =>
        SendAsync<UserMoveState>(HttpMethod.Put, Path(user, "/merged"), into, stop);

    /// <summary>Sets aside and deletes all mail of a user who is fenced, or held by <paramref name="move"/>.</summary>
    public Task<DeletionResult> EraseAsync(string user, string move, CancellationToken stop) =>
        SendAsync<DeletionResult>(HttpMethod.Post, Path(user, "/erase", move), null, stop);

    /// <summary>Turns the copied mail into the user's mailboxes at the target store, in one durable step. The target store then serves the user.</summary>
    public Task<UserMoveState> ActivateAsync(string user, ActivateRequest request, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Post, Path(user, "/activate"), request, cancellationToken);

    /// <summary>Stops copying the user's mail to the target store, and deletes what has arrived.</summary>
    public Task<UserMoveState> DropStagedAsync(string user, string move, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Delete, Path(user, "/staged", move), null, cancellationToken);

    /// <summary>The same with proof of what the source has.</summary>
    public Task<DeletionResult> DropStagedAsync(string user, DeletionRequest request, CancellationToken stop) =>
        SendAsync<DeletionResult>(HttpMethod.Post, Path(user, "/staged"), request, stop);

    /// <summary>Deletes the old mail of a user who has moved away. The store continues to refuse the user.</summary>
    public Task<DeletionResult> PurgeLeftBehindAsync(string user, DeletionRequest request, CancellationToken stop) =>
        SendAsync<DeletionResult>(HttpMethod.Post, Path(user, "/left-behind"), request, stop);

    /// <summary>Lists a page of the users whom the store serves.</summary>
    /// <param name="after">The last name of the previous page, or an empty string for the first page.</param>
    public Task<StoreUserPage> ListUsersAsync(string after, int limit, bool withSizes, CancellationToken cancellationToken, string since = "") =>
        SendAsync<StoreUserPage>(
            HttpMethod.Get,
            string.Create(CultureInfo.InvariantCulture, $"/moves/users?after={Uri.EscapeDataString(after)}&limit={limit}&sizes={withSizes}")
                + (since.Length == 0 ? "" : $"&since={Uri.EscapeDataString(since)}"),
            null,
            cancellationToken);

    /// <summary>
    /// Makes the store refuse new users for a while. After the call, the store's list of users includes everyone whom the store has accepted.
    /// </summary>
    public Task<NewcomersState> CloseToNewcomersAsync(NewcomersRequest request, CancellationToken cancellationToken) =>
        SendAsync<NewcomersState>(HttpMethod.Put, Newcomers, request, cancellationToken);

    /// <summary>Makes the store accept new users again.</summary>
    public Task<NewcomersState> OpenToNewcomersAsync(string move, CancellationToken cancellationToken) =>
        SendAsync<NewcomersState>(HttpMethod.Delete, $"{Newcomers}?move={Uri.EscapeDataString(move)}", null, cancellationToken);

    /// <summary>Returns the names and counters of the user's mailboxes, also while the store refuses the user.</summary>
    public Task<ExportHead> HeadAsync(string user, string move, CancellationToken cancellationToken) =>
        SendAsync<ExportHead>(HttpMethod.Get, Path(user, "/export", move), null, cancellationToken);

    /// <summary>Returns all UIDs of one of the mailboxes that <see cref="HeadAsync"/> lists.</summary>
    public Task<ExportUids> UidsAsync(string user, string move, ulong mailbox, CancellationToken cancellationToken) =>
        SendAsync<ExportUids>(HttpMethod.Get, Path(user, string.Create(CultureInfo.InvariantCulture, $"/export/{mailbox}/uids"), move), null, cancellationToken);

    /// <summary>Lists the copy of a mailbox from any IMAP server. If there is none, begins it.</summary>
    public Task<PushedMailbox> ListPushedAsync(string user, string move, ulong mailbox, uint uidValidity, CancellationToken cancellationToken) =>
        SendAsync<PushedMailbox>(HttpMethod.Get, PushPath(user, move, mailbox, uidValidity), null, cancellationToken);

    /// <summary>The same for several mailboxes.</summary>
    public async Task<PushedMailbox[]> ListPushedAsync(string user, string move, IReadOnlyList<PushedName> names, CancellationToken stop)
    {
        var all = await SendAsync<PushedMailbox[]>(HttpMethod.Post, Path(user, "/lists", move), names.ToArray(), stop);
        return all.Length == names.Count ? all : throw Failed(new InvalidDataException("it listed other mailboxes than were asked for"));
    }

    /// <summary>The same with each message's digest, for which the store reads the whole mailbox.</summary>
    public Task<PushedMailbox> DigestPushedAsync(string user, string move, ulong mailbox, uint uidValidity, CancellationToken stop) =>
        SendAsync<PushedMailbox>(HttpMethod.Get, PushPath(user, move, mailbox, uidValidity) + "&digests=true", null, stop);

    /// <param name="messages">In the form that <see cref="PushedMessage"/> describes.</param>
    public Task<UserMoveState> PushAsync(string user, string move, ulong mailbox, uint uidValidity, HttpContent messages, CancellationToken stop) =>
        SendAsync<UserMoveState>(HttpMethod.Post, PushPath(user, move, mailbox, uidValidity), messages, stop);

    public Task<UserMoveState> EndPushAsync(string user, string move, PushEnd end, CancellationToken cancellationToken) =>
        SendAsync<UserMoveState>(HttpMethod.Post, Path(user, "/push", move), end, cancellationToken);

    public Task<StoreTotals> TotalsAsync(CancellationToken cancellationToken) => SendAsync<StoreTotals>(HttpMethod.Get, "/moves/room", null, cancellationToken);

    /// <summary>Compares the old copy with the staged one and sets aside what that lacks, so that the activation is short.</summary>
    public Task<DeletionResult> PrepareAsync(string user, string move, CancellationToken stop) =>
        SendAsync<DeletionResult>(HttpMethod.Post, Path(user, "/prepare", move), null, stop);

    public Task<KeptCopies> CopiesAsync(string user, CancellationToken stop) =>
        SendAsync<KeptCopies>(HttpMethod.Get, Path(user, "/copies"), null, stop);

    public Task<Holding> HoldingAsync(string user, CancellationToken stop) =>
        SendAsync<Holding>(HttpMethod.Get, Path(user, "/holding"), null, stop);

    public Task<HoldingPage> ListHoldingsAsync(string after, CancellationToken stop) =>
        SendAsync<HoldingPage>(HttpMethod.Get, $"/moves/holdings?after={Uri.EscapeDataString(after)}", null, stop);

    public Task<StoreUserPage> ListLeftBehindAsync(string after, CancellationToken stop) =>
        SendAsync<StoreUserPage>(HttpMethod.Get, $"/moves/left-behind?after={Uri.EscapeDataString(after)}", null, stop);

    public Task<SetAsideFile[]> ListSetAsideAsync(CancellationToken stop) => SendAsync<SetAsideFile[]>(HttpMethod.Get, SetAside, null, stop);

    public IAsyncEnumerable<MailItem> ReadSetAsideAsync(string name, CancellationToken stop) =>
        ReadItemsAsync($"{SetAside}/{Uri.EscapeDataString(name)}", stop);

    public Task<SetAsideFile> NoteRestoredAsync(string name, CancellationToken stop) =>
        SendAsync<SetAsideFile>(HttpMethod.Put, $"{SetAside}/{Uri.EscapeDataString(name)}/restored", null, stop);

    /// <summary>Returns false if the file was gone already.</summary>
    public async Task<bool> DeleteSetAsideAsync(string name, CancellationToken stop)
    {
        using var response = await AwaitAsync(http.DeleteAsync($"{SetAside}/{Uri.EscapeDataString(name)}", stop), stop);
        if (response.IsSuccessStatusCode)
        {
            return true;
        }

        var refusal = await AwaitAsync(ReadRefusalAsync(response, stop), stop);
        return refusal.Code == RefusalCodes.Gone ? false : throw refusal;
    }

    /// <summary>Reads the live mail or the old copy, and then what only a staged copy has.</summary>
    public IAsyncEnumerable<MailItem> ReadMailAsync(string user, CancellationToken stop) => ReadItemsAsync(Path(user, "/mail"), stop);

    internal Task<DigestPage> DigestsAsync(string user, ulong mailbox, uint after, CancellationToken stop) =>
        SendAsync<DigestPage>(HttpMethod.Get, Path(user, $"/export/{mailbox}/digests?after={after}"), null, stop);

    internal Task<ListedPage> ListMessagesAsync(string user, ulong mailbox, uint after, CancellationToken stop) =>
        SendAsync<ListedPage>(HttpMethod.Get, Path(user, $"/export/{mailbox}?after={after}"), null, stop);

    private async IAsyncEnumerable<MailItem> ReadItemsAsync(string path, [EnumeratorCancellation] CancellationToken stop)
    {
        using var response = await AwaitAsync(http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead, stop), stop);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Stall);
        if (!response.IsSuccessStatusCode)
        {
            throw await AwaitAsync(ReadRefusalAsync(response, limit.Token), stop);
        }

        await using var body = await response.Content.ReadAsStreamAsync(stop);
        await using var items = MailTar.ReadAsync(body, null, Array.MaxLength, limit.Token).GetAsyncEnumerator(limit.Token);
        while (await AwaitAsync(items.MoveNextAsync().AsTask(), stop))
        {
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return items.Current;
            limit.CancelAfter(Stall);
        }
    }

    private async Task<T> AwaitAsync<T>(Task<T> request, CancellationToken stop)
    {
        try
        {
            return await request;
        }
        catch (Exception exception) when (RequestFaults.IsFailedRequest(exception, stop))
        {
            throw Failed(exception);
        }
    }

    private StoreMoveException Failed(Exception exception) =>
        new($"The request to the store at {http.BaseAddress} failed: {exception.Message}", exception);

    private static string PushPath(string user, string move, ulong mailbox, uint uidValidity) =>
        Path(user, string.Create(CultureInfo.InvariantCulture, $"/push/{mailbox}"), move) + string.Create(CultureInfo.InvariantCulture, $"&uidValidity={uidValidity}");

    private static string Path(string user, string rest, string? move = null) =>
        $"/moves/users/{Uri.EscapeDataString(user)}{rest}{(move is null ? "" : "?move=" + Uri.EscapeDataString(move))}";

    private async Task<T> SendAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path)
        {
            Content = body is null or HttpContent ? (HttpContent?)body : JsonContent.Create(body, MoveJson.Default.GetTypeInfo(body.GetType())!),
        };
        try
        {
            using var response = await http.SendAsync(request, cancellationToken);
            return response.IsSuccessStatusCode
                ? await response.Content.ReadFromJsonAsync((JsonTypeInfo<T>)MoveJson.Default.GetTypeInfo(typeof(T))!, cancellationToken)
                    ?? throw new StoreMoveException($"{http.BaseAddress} gave an empty answer.")
                : throw await ReadRefusalAsync(response, cancellationToken);
        }
        catch (Exception exception) when (RequestFaults.IsFailedRequest(exception, cancellationToken))
        {
            throw Failed(exception);
        }
    }

    private static async Task<StoreMoveException> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.Content.Headers.ContentType?.MediaType == "application/problem+json"
            && await response.Content.ReadFromJsonAsync(MoveJson.Default.MoveProblem, cancellationToken) is { Detail.Length: > 0 } problem)
        {
            return new(response.StatusCode, problem.Detail) { Code = problem.Code };
        }

        var text = (int)response.StatusCode switch
        {
            403 => "The store does not trust our certificate: name it in the store's Access:TrustedClients.",
            404 or 405 => "The store has no move API for this request: it is an older version, or another kind of store. If it is older, upgrade it first.",
            var status => $"The store answered {status}.",
        };
        return new(response.StatusCode, text);
    }
}

/// <summary>A refusal as <c>application/problem+json</c> (RFC 9457).</summary>
/// <param name="Title">The refusal in a few words.</param>
/// <param name="Detail">A sentence that says what to do.</param>
/// <param name="Code">One of <see cref="RefusalCodes"/>.</param>
public sealed record MoveProblem(int Status, string Title, string Detail, string Code);

/// <summary>The answer to <c>PUT</c> and <c>DELETE /moves/newcomers</c>.</summary>
/// <param name="Store">The id of the store that answers.</param>
/// <param name="Move">The id of the move that the request named.</param>
/// <param name="IsClosed">True if this move makes the store refuse new users.</param>
public sealed record NewcomersState(string Store, string Move, bool IsClosed);

/// <summary>The body of <c>PUT /moves/users/{user}/hold</c>, which begins or renews a hold (a pause in serving the user).</summary>
/// <param name="Move">The id of the move: 1 to 64 letters, digits, <c>.</c>, <c>_</c> and <c>-</c>.</param>
/// <param name="LeaseSeconds">The duration of the hold in seconds, from 1 to 600. When the hold is renewed, this time begins again.</param>
public sealed record HoldRequest(string Move, int LeaseSeconds);

/// <summary>The body of <c>POST /moves/users/{user}/pull</c>, which begins to copy the user's mail.</summary>
/// <param name="From">The base address of the source store's HTTP listener, such as <c>https://store-1.example.org:8443</c>.</param>
/// <param name="SkipDamaged">True to leave damaged messages out. Otherwise they make the pull fail.</param>
public sealed record PullRequest(string Move, string From, bool SkipDamaged = false);

/// <summary>The body of <c>PUT /moves/users/{user}/fence</c>, which makes the source store refuse the user.</summary>
/// <param name="Hold">The id of the hold (a pause in serving the user) during which the copy was completed. If this hold has expired, the store refuses the
/// request, and the mail must be copied again.</param>
/// <param name="HasGaps">True if the move may have left out damaged messages.</param>
public sealed record FenceRequest(string Move, string Hold, FenceTarget To, bool HasGaps = false);

/// <summary>The store to which a user has moved, and to which clients are referred.</summary>
/// <param name="ImapPort">The store's IMAP port, or null. Without a port, IMAP clients get a temporary failure and no referral.</param>
/// <param name="Pop3Port">The store's POP3 port, or null.</param>
/// <param name="LmtpPort">The store's LMTP port, or null.</param>
public sealed record FenceTarget(string Store, string Host, int? ImapPort, int? Pop3Port, int? LmtpPort)
{
    public static FenceTarget Of(StoreNode node)
    {
        int? Port(params StoreService[] services) => services.Where(node.Ports.ContainsKey).Select(service => (int?)node.Ports[service]).FirstOrDefault();
        return new FenceTarget(
            node.Id, node.Address, Port(StoreService.Imap, StoreService.Imaps), Port(StoreService.Pop3, StoreService.Pop3s), Port(StoreService.Lmtp));
    }
}

/// <summary>The body of <c>POST /moves/users/{user}/activate</c>, which turns the copied mail into the user's mailboxes.</summary>
/// <param name="Hold">The id of the hold, as sent in <see cref="FenceRequest"/>. That request must have succeeded at the source store first.</param>
public sealed record ActivateRequest(string Move, string Hold);

/// <summary>The body of <c>PUT /moves/newcomers</c>, which makes the store refuse new users for a while, with a temporary error.</summary>
/// <param name="Move">The id of the move. <c>DELETE /moves/newcomers</c> must name this id.</param>
/// <param name="LeaseSeconds">The time in seconds, from 1 to 600, after which the store accepts new users again by itself.</param>
public sealed record NewcomersRequest(string Move, int LeaseSeconds);

/// <summary>
/// The answer to <c>GET /moves/users?after=NAME&amp;limit=N&amp;sizes=true</c>: users whom the store serves, sorted by the octets of their names.
/// </summary>
/// <param name="Store">The id of the store that answers.</param>
/// <param name="Users">
/// The next users in sorted order, beginning after the name in the query's "after". The list has at most "limit" users. It has fewer if adding up the sizes of
/// their mail takes too long.
/// </param>
/// <param name="IsLast">True if this is the last page.</param>
/// <param name="MaxPulls">The maximum number of users whose mail this store copies at the same time.</param>
public sealed record StoreUserPage(string Store, IReadOnlyList<StoreUser> Users, bool IsLast, int MaxPulls)
{
    /// <summary>With this value of the first page as "since", a later request gets only the users who are new. Null in the list of old copies.</summary>
    public string? Mark { get; init; }
}

/// <summary>One user in <see cref="StoreUserPage"/>.</summary>
/// <param name="Messages">The number of messages in all of the user's mailboxes, or 0 if the request did not ask for sizes.</param>
/// <param name="Octets">The total size of the user's messages in octets, or 0 if the request did not ask for sizes.</param>
public sealed record StoreUser(string User, long Messages, long Octets);
