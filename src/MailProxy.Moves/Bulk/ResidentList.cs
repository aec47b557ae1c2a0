using System.Collections.Concurrent;
using MailProxy.Directory;

namespace MailProxy.Moves.Bulk;

/// <summary>
/// Lists the users whose mail is at a store. MailProxy's own reference store lists its users itself. For any other store, the operator gives a file with the
/// users.
/// </summary>
internal sealed class ResidentList(MoveContext context, string? file)
{
    private const int PageUsers = 1_000;

    // Sixteen simultaneous look-ups are fast enough for a slow directory, and do not overload it.
    private const int LookUpsAtOnce = 16;

    // The directory's answers are cached, because a command lists the same users many times.
    private readonly ConcurrentDictionary<string, (string? Home, string? Problem)> _known = new(StringComparer.Ordinal);

    /// <summary>True if the stores list their users, false if the operator gave a file.</summary>
    public bool AsksStores => file is null;

    /// <summary>Lists every user at one store.</summary>
    public async Task<IReadOnlyList<Resident>> ReadAsync(string store, bool withSizes, CancellationToken stop)
    {
        var users = file is null ? await ListAsync(store, withSizes, stop) : await ReadFileAsync(file, stop);
        await Parallel.ForEachAsync(
            users.Where(user => !_known.ContainsKey(user.User)),
            new ParallelOptions { MaxDegreeOfParallelism = LookUpsAtOnce, CancellationToken = stop },
            async (user, cancel) => _known[user.User] = Judge(user.User, await context.LookUpAsync(user.User, cancel)));
        var residents = users.Select(user => Describe(user, store));

        // The operator's file may name users who live at other stores. These users are left out.
        return [.. file is null ? residents : residents.Where(resident => resident.Decision.StoreId == store)];
    }

    /// <summary>Asks a store for the maximum number of users whose mail it can fetch at the same time.</summary>
    public async Task<int> MaxPullsAsync(string store, CancellationToken stop) => (await PageAsync(store, "", 1, withSizes: false, stop)).MaxPulls;

    private static (string? Home, string? Problem) Judge(string user, LookupResult found) => found switch
    {
        { Outcome: LookupOutcome.Found, Users: [var one] } when one.Name == user => (string.IsNullOrEmpty(one.Home) ? null : one.Home, ConsulKey.Problem(user)),
        { Outcome: LookupOutcome.Found } => (null, "this name is an alias in the directory, so nobody can read this mail. Move or delete it by hand"),
        _ => (null, "the directory does not know this user, so nobody can read this mail. Move or delete it by hand"),
    };

    private Resident Describe(StoreUser user, string store)
    {
        var (home, problem) = _known[user.User];
        var decision = context.Router.Route(user.User, home);
        if (problem is null && decision.StoreId != store)
        {
            problem = $"the mail is here, but the user is routed to {decision.StoreId ?? "no store"} ({decision.Detail}): compare the mail at both, then correct the route";
        }
        else if (problem is null && decision is { Outcome: RouteOutcome.Held, Move: null })
        {
            problem = $"on hold, but not by a move ({decision.Detail}): end the hold first";
        }

        return new Resident(user.User, store, decision, home, problem) { Messages = user.Messages, Octets = user.Octets };
    }

    private async Task<List<StoreUser>> ListAsync(string store, bool withSizes, CancellationToken stop)
    {
        var users = new List<StoreUser>();
        StoreUserPage page;
        do
        {
            page = await PageAsync(store, users.Count == 0 ? "" : users[^1].User, PageUsers, withSizes, stop);
            users.AddRange(page.Users);
        }
        while (!page.IsLast && page.Users.Count > 0);
        return users;
    }

    private async Task<StoreUserPage> PageAsync(string store, string after, int limit, bool withSizes, CancellationToken stop)
    {
        var node = context.NodeOf(store) ?? throw new MoveException($"Consul lists no store {store} any more.");
        return await context.Clients.AskAsync(node, client => client.ListUsersAsync(after, limit, withSizes, stop));
    }

    private static async Task<List<StoreUser>> ReadFileAsync(string file, CancellationToken stop)
    {
        try
        {
            return
            [
                .. (await File.ReadAllLinesAsync(file, stop)).Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#')
                    .Select(line => line.ToLowerInvariant()).Distinct(StringComparer.Ordinal).Select(user => new StoreUser(user, 0, 0)),
            ];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new MoveException($"{file} cannot be read: {exception.Message}", exception);
        }
    }
}
