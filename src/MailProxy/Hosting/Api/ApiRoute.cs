namespace MailProxy.Hosting.Api;

/// <summary>An endpoint of the API, and the operator's command that handles it.</summary>
/// <param name="Path">The path below <c>/api/v1</c>. The value of a placeholder, such as <c>{node}</c>, replaces the same placeholder in the command.</param>
/// <param name="Command">The command line. A placeholder that does not occur in the path is a required query parameter.</param>
/// <param name="Options">The command's options that may be given as query parameters, as in <c>?deadline=600</c>.</param>
internal sealed record ApiRoute(string Method, string Path, string Command, string Summary, params string[] Options)
{
    /// <summary>True if the command reports its progress, as one JSON object per line.</summary>
    public bool TellsProgress { get; init; }

    /// <summary>True if the answer is always a stream of events, because the final result alone would be useless.</summary>
    public bool IsLive { get; init; }

    /// <summary>All endpoints, in the order of the documentation.</summary>
    public static IReadOnlyList<ApiRoute> All { get; } =
    [
        new("GET", "/proxies", "proxies", "List the proxies, and what needs care."),
        new("POST", "/proxies/{node}/drain", "proxies drain {node} --detach", "Begin to take a proxy out of service.", "deadline"),
        new("POST", "/proxies/{node}/undrain", "proxies undrain {node}", "Let a proxy serve again."),
        new("POST", "/proxies/{node}/reload", "proxies reload {node}", "Let a proxy read its configuration."),
        new("DELETE", "/proxies/{node}", "proxies forget {node}", "Stop waiting for a proxy that is switched off and does not come back."),
        new("GET", "/certificates", "certificates", "List the certificates that each proxy serves."),
        new("POST", "/certificates/renew", "certificates renew", "Order a new certificate by ACME now.", "new-key"),
        new("GET", "/sessions", "sessions", "List the sessions of all proxies.", "node", "limit"),
        new("DELETE", "/sessions/{id}", "sessions kick --id {id}", "End one session."),
        new("GET", "/logins", "logins", "Count the logins of the last hour, minute by minute, with the reasons of those that failed."),
        new("GET", "/trace", "trace", "Show what mail programs and proxies say to each other until login.", "user", "client", "seconds")
        { TellsProgress = true, IsLive = true },
        new("GET", "/stores", "stores", "List the stores."),
        new("POST", "/stores/{store}/online", "stores online {store}", "Let users use a store."),
        new("POST", "/stores/{store}/offline", "stores offline {store}", "Let nobody use a store."),
        new("POST", "/stores/{store}/drain", "stores drain {store}", "Move every user away from a store.", "to", "weights", "parallel", "rate", "timeout")
        { TellsProgress = true },
        new("GET", "/servers", "servers", "List the servers of stores that share their mailboxes.", "store"),
        new("POST", "/servers/{store}/{server}/drain", "servers drain {store} {server}", "Give the users of a server to the others.") { TellsProgress = true },
        new("POST", "/servers/{store}/{server}/online", "servers online {store} {server}", "Give users to a server again."),
        new("GET", "/slots", "slots", "Show which store has which slots."),
        new("POST", "/slots/assign", "slots assign {range} {store}", "Move a range of slots to a store, with their users.", "parallel", "rate", "timeout")
        { TellsProgress = true },
        new("POST", "/slots/rebalance", "slots rebalance", "Share the slots out among the stores.", "add", "weights", "parallel", "rate", "timeout")
        { TellsProgress = true },
        new("GET", "/users/{user}", "user why {user}", "Tell why a user cannot log in.", "protocol", "client"),
        new("GET", "/users/{user}/route", "route {user}", "Show the store of a user, and why.", "protocol"),
        new("GET", "/users/{user}/sessions", "sessions {user}", "List the sessions of a user.", "limit"),
        new("DELETE", "/users/{user}/sessions", "sessions kick {user}", "End all sessions of a user."),
        new("POST", "/users/{user}/unblock", "user unblock {user}", "Accept a user's logins again after too many wrong passwords.", "client"),
        new("POST", "/users/{user}/hold", "user hold {user}", "Let a user's logins and mail wait."),
        new("POST", "/users/{user}/release", "user release {user}", "End the hold of a user."),
        new("GET", "/users/{user}/move", "user move {user} --status", "Show how far a move is.") { TellsProgress = true },
        new("POST", "/users/{user}/move", "user move {user} {store}", "Move a user and their mail to another store.", "server", "timeout") { TellsProgress = true },
        new("POST", "/users/{user}/move/resume", "user move {user} --resume", "Continue a move that was interrupted.") { TellsProgress = true },
        new("POST", "/users/{user}/move/abort", "user move {user} --abort", "Undo a move that was interrupted.") { TellsProgress = true },
    ];

    /// <summary>Returns the command line for a request, or the reason why the request is invalid.</summary>
    /// <param name="inPath">Returns the value of a placeholder in the path.</param>
    /// <param name="query">The parameters of the query.</param>
    public (string[] Arguments, string? Problem) Fill(Func<string, string?> inPath, IReadOnlyCollection<KeyValuePair<string, string>> query)
    {
        var missing = GapsOf(Command).Except(GapsOf(Path)).ToList();
        if (query.FirstOrDefault(entry => !Options.Contains(entry.Key) && !missing.Contains(entry.Key)).Key is { } unknown)
        {
            string[] known = [.. missing, .. Options];
            return ([], $"'{unknown}' is not a parameter of this request; {(known.Length == 0 ? "it has none" : $"it has {string.Join(", ", known)}")}");
        }

        var arguments = new List<string>();
        foreach (var word in Command.Split(' '))
        {
            var gap = word.Trim('{', '}');
            var value = word[0] != '{' ? word : inPath(gap) ?? query.FirstOrDefault(entry => entry.Key == gap).Value ?? "";
            if (word[0] == '{' && (value.Length == 0 || value[0] == '-'))
            {
                return ([], $"give {gap}={(value.Length == 0 ? "..." : "... that does not begin with a hyphen")}");
            }

            arguments.Add(value);
        }

        arguments.AddRange(query.Where(entry => Options.Contains(entry.Key)).Select(entry => $"--{entry.Key}={entry.Value}"));
        arguments.Add("--json");
        return ([.. arguments], null);
    }

    /// <summary>Returns the names of the placeholders (<c>{name}</c>) in a text.</summary>
    public static IEnumerable<string> GapsOf(string text) => text.Split('{').Skip(1).Select(part => part.Split('}')[0]);
}
