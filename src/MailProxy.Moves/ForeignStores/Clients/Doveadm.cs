using System.Net;
using System.Net.Sockets;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Dovecot's HTTP API at one server. Errors come inside a status 200, as the exit code that the command <c>doveadm</c> would have.</summary>
/// <param name="http">Has the API's address, no time limit, and a new connection for each request, which Dovecot demands.</param>
/// <param name="passwords">One, or two while one takes the place of the other.</param>
internal sealed class Doveadm(HttpClient http, string store, IReadOnlyList<string> passwords, StoreFacts facts, TimeProvider time)
{
    /// <summary>EX_NOUSER of sysexits.h.</summary>
    public const int NoSuchUser = 67;

    /// <summary>The exit code for a user, session or file that does not exist.</summary>
    public const int NotFound = 68;

    /// <summary>EX_TEMPFAIL of sysexits.h.</summary>
    public const int TemporaryFailure = 75;

    // These stand for errors without an exit code.
    private const int UnknownParameter = -1;
    private const int NotUnderstood = -2;
    private const int UnknownCommand = -3;

    // In characters. A backtrace has thousands.
    private const int LongestError = 400;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // dsync locks the user at only one of its two servers, and each folder at both. So a replicator may hold either lock.
    private static readonly string[] SyncLocks = [".dovecot-sync.lock", ".dovecot-box-sync.lock"];

    // The position of the password that was sent last.
    private int _password;

    /// <inheritdoc cref="StoreFacts.Roots"/>
    public MailRoot? LastRoot => facts.Roots.GetValueOrDefault(http.BaseAddress!);

    /// <summary>Returns the command that changes one counter of a folder.</summary>
    /// <param name="folder">Its name in Unicode.</param>
    public static (string, JsonObject) Update(string user, string folder, string counter, ulong value) =>
        ("mailboxUpdate", new() { ["user"] = user, ["mailbox"] = folder, [counter] = value.ToString(CultureInfo.InvariantCulture) });

    public void NoteRoot(MailRoot root) => facts.Roots[http.BaseAddress!] = root;

    /// <summary>No command tells the version. But only 2.3 takes a driver for <c>doveadm fs</c>.</summary>
    public async Task<DovecotVersion> VersionAsync(CancellationToken stop)
    {
        if (!facts.Versions.TryGetValue(http.BaseAddress!, out var version))
        {
            var question = DovecotFiles.InFileSystem(new() { ["path"] = "/dev/null" }, DovecotVersion.V23);
            var answers = await SendAsync([("fsStat", question)], requireRight: null, stop);
            version = answers[0].Exit switch
            {
                UnknownParameter => DovecotVersion.V24,
                NotUnderstood or UnknownCommand => throw NotTaken("fsStat"),
                _ => DovecotVersion.V23,
            };
            facts.Versions[http.BaseAddress!] = version;
        }

        return version;
    }

    /// <summary>Runs a command, and returns its rows.</summary>
    /// <exception cref="MoveException">The command failed.</exception>
    public async Task<JsonNode> RequireAsync(string command, JsonObject parameters, CancellationToken stop)
    {
        var user = (string?)parameters["user"];
        var answer = await RunAsync(command, parameters, stop);
        return answer.Rows ?? throw new MoveException($"{store}: doveadm {command} ended with {answer.Exit}{(await ErrorAsync(user, stop)).Text}");
    }

    public async Task<DoveadmAnswer> RunAsync(string command, JsonObject parameters, CancellationToken stop) =>
        (await RunAsync([(command, parameters)], stop))[0];

    /// <summary>Runs commands that delete, and waits without a limit.</summary>
    /// <param name="requireRight">
    /// Is asked when a process of doveadm has taken the connection, just before the command is sent. So whoever takes the
    /// right away afterwards finds that process, however long this one stalls.
    /// </param>
    public Task<IReadOnlyList<DoveadmAnswer>> RunLongAsync(
        IReadOnlyList<(string Command, JsonObject Parameters)> commands, LockCheck requireRight, CancellationToken stop) =>
        RunAsync(commands, requireRight, stop);

    /// <summary>Runs commands in one process. After a command for a user, that process has no rights of root any more.</summary>
    /// <exception cref="MoveException">No answer came, and the commands may still be running. Or one was not understood.</exception>
    public Task<IReadOnlyList<DoveadmAnswer>> RunAsync(IReadOnlyList<(string Command, JsonObject Parameters)> commands, CancellationToken stop) =>
        RunAsync(commands, requireRight: null, stop);

    /// <summary>Returns null if Dovecot does not tell.</summary>
    public async Task<int?> CountScriptsAsync(string user, CancellationToken stop) => (await ListScriptsAsync(user, stop))?.Count;

    /// <summary>Counts the lines in a message's file, whatever size its name claims. Returns null if Dovecot does not tell.</summary>
    public async Task<long?> CountLinesAsync(string user, Folder folder, uint uid, CancellationToken stop)
    {
        var query = new JsonArray("mailbox", folder.UnicodeName, "uid", $"{uid}");
        var answer = await RunAsync("fetch", new() { ["user"] = user, ["field"] = new JsonArray("text"), ["query"] = query }, stop);
        return answer.Rows is JsonArray and [{ } row] ? MaildirSizes.LinesOf($"{row["text"]}") : null;
    }

    /// <summary>Returns the texts of the Sieve scripts, or null if Dovecot does not tell.</summary>
    public async Task<List<string>?> ReadScriptsAsync(string user, CancellationToken stop)
    {
        if (await ListScriptsAsync(user, stop) is not { } names)
        {
            return null;
        }

        List<string> texts = [];
        foreach (var name in names)
        {
            if ((await RunAsync("sieveGet", new() { ["user"] = user, ["scriptname"] = name }, stop)).Rows is not JsonArray { Count: 1 } rows)
            {
                return null;
            }

            texts.Add($"{rows[0]?["sieve script"]}");
        }

        return texts;
    }

    /// <summary>Returns the entries of each folder's own ACL as sorted text. Null if doveadm lacks the plugin <c>acl</c>.</summary>
    /// <param name="folders">Their names in Unicode.</param>
    public async Task<List<string>?> ReadRightsAsync(string user, IReadOnlyList<string> folders, CancellationToken stop)
    {
        List<(string, JsonObject)> questions = [.. folders.Select(folder => ("aclGet", new JsonObject { ["user"] = user, ["mailbox"] = folder }))];
        if (!facts.HaveAcl.TryGetValue(http.BaseAddress!, out var hasAcl))
        {
            // After an unknown command, the answer to a further one is no JSON.
            hasAcl = (await SendAsync(questions[..1], requireRight: null, stop))[0].Exit != UnknownCommand;
            facts.HaveAcl[http.BaseAddress!] = hasAcl;
        }

        if (!hasAcl)
        {
            return null;
        }

        var answers = await RunAsync(questions, stop);
        return [.. answers.Select(answer => TextOf(answer.Rows as JsonArray ?? throw new MoveException($"{store}: doveadm acl get ended with {answer.Exit}")))];

        static string TextOf(JsonArray rows) =>
            string.Join(", ", rows.Where(row => $"{row!["global"]}".Length == 0).Select(row => $"{row!["id"]} {row["rights"]}").Order(StringComparer.Ordinal));
    }

    /// <summary>Returns the pids of doveadm's processes that hold a connection. The one that answers is among them.</summary>
    public async Task<IReadOnlyList<int>> ListBusyProcessesAsync(CancellationToken stop)
    {
        var rows = await RequireAsync("processStatus", new() { ["service"] = new JsonArray("doveadm") }, stop) as JsonArray ?? [];
        List<int> busy = [];
        foreach (var row in rows.Where(row => $"{row?["idle_start"]}" is "0" or ""))
        {
            if (!int.TryParse($"{row?["pid"]}", NumberStyles.None, CultureInfo.InvariantCulture, out var pid))
            {
                throw new MoveException($"{store}: doveadm process status told no pid");
            }

            busy.Add(pid);
        }

        return busy.Count > 0 ? busy : throw new MoveException($"{store}: doveadm process status lists no process of doveadm");
    }

    /// <summary>Returns the first errors of the last seconds that Dovecot has logged for a user.</summary>
    /// <param name="onlyLast">True for the newest one alone.</param>
    public async Task<LoggedError> ErrorAsync(string? user, CancellationToken stop, DateTimeOffset? since = null, bool onlyLast = false)
    {
        var from = ((since ?? time.GetUtcNow().AddSeconds(-2)).ToUnixTimeSeconds() - 1).ToString(CultureInfo.InvariantCulture);
        var errors = (await SendAsync([("logErrors", new() { ["since"] = from })], requireRight: null, stop))[0].Rows as JsonArray ?? [];

        // The prefix has "(user)" or "(address,user)". Before doveadm has opened the user's mail, it has only the number of the process.
        var byName = errors.ToLookup(error => $"{error?["prefix"]}".Split('(', ')') is [_, var inner, ..] ? inner.Split(',', 2)[^1] : "");
        var unnamed = errors.Where(error => $"{error?["prefix"]}".Split('(', ')') is ["doveadm", var inner, ..] && inner.All(char.IsAsciiDigit));
        var texts = (user is not null && byName.Contains(user) ? byName[user] : unnamed).Select(error => $"{error!["text"]}");
        var ours = (onlyLast ? texts.TakeLast(1) : texts.Distinct().Take(2)).Select(text => text[..Math.Min(text.Length, LongestError)]).ToList();
        if (ours.Count == 0)
        {
            return LoggedError.None;
        }

        // Dovecot's exit code for a lock is that of every temporary failure. Only its log names the lock's file.
        var isLocked = ours.Exists(text => SyncLocks.Any(file => text.Contains(file, StringComparison.Ordinal)));
        return new($": {PrintableText.Of(string.Join("; ", ours))}", isLocked);
    }

    // JsonNode decodes names and texts at their first use. Writing them makes that fail here, and not in a caller.
    private static JsonNode? Parse(string json)
    {
        try
        {
            var node = JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false });
            _ = node?.ToJsonString();
            return node;
        }
        catch (InvalidOperationException)
        {
            throw new JsonException("a text is not Unicode");
        }
    }

    private static DoveadmAnswer Read(JsonNode? answer)
    {
        if (answer is JsonArray and [JsonValue kind, { } value, ..] && kind.ToString() == "doveadmResponse")
        {
            var hasOddRow = value is JsonArray rows && rows.Any(row => row is not JsonObject);
            return hasOddRow ? throw new JsonException("a row is not an object") : new(value, 0);
        }

        var error = answer is JsonArray and [_, JsonObject given, ..] ? given : [];
        if (error["exitCode"] is JsonValue code && code.TryGetValue<int>(out var exit) && exit > 0)
        {
            return new(null, exit);
        }

        return $"{error["type"]}" switch
        {
            "invalidRequest" => new(null, UnknownParameter),
            "unknownMethod" => new(null, UnknownCommand),
            _ => new(null, NotUnderstood),
        };
    }

    private MoveException NotTaken(string command) =>
        new($"{store}: doveadm does not take the command {command}. MailProxy knows Dovecot 2.3 and 2.4, with doveadm_allowed_commands = ALL");

    // Without the command Dovecot lacks Pigeonhole, and so has no scripts.
    private async Task<List<string>?> ListScriptsAsync(string user, CancellationToken stop) =>
        (await SendAsync([("sieveList", new() { ["user"] = user })], requireRight: null, stop))[0] switch
        {
            { Rows: JsonArray rows } => [.. rows.Select(row => $"{row?["script"]}")],
            { Exit: UnknownCommand } => [],
            _ => null,
        };

    private async Task<IReadOnlyList<DoveadmAnswer>> RunAsync(
        IReadOnlyList<(string Command, JsonObject Parameters)> commands, LockCheck? requireRight, CancellationToken stop)
    {
        var since = time.GetUtcNow();
        IReadOnlyList<DoveadmAnswer> answers;
        try
        {
            answers = await SendAsync(commands, requireRight, stop);
        }
        catch (MoveException exception) when (exception.GetBaseException() is HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded })
        {
            // At a fatal error, doveadm ends without an answer.
            var logged = await ErrorAsync((string?)commands[0].Parameters["user"], stop, since);
            throw new MoveException(exception.Message + logged.Text, exception) { Cause = MoveCauses.Copy };
        }

        var refused = commands.Zip(answers).FirstOrDefault(pair => pair.Second.Exit < 0).First.Command;
        return refused is null ? answers : throw NotTaken(refused);
    }

    private async Task<IReadOnlyList<DoveadmAnswer>> SendAsync(
        IReadOnlyList<(string Command, JsonObject Parameters)> commands, LockCheck? requireRight, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(requireRight is null ? Patience : Timeout.InfiniteTimeSpan, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var body = new JsonArray([.. commands.Select(one => new JsonArray(one.Command, one.Parameters.DeepClone(), "t"))]);
        try
        {
            using var response = await PostAsync(Encoding.UTF8.GetBytes(body.ToJsonString()), requireRight, either.Token);
            return response.StatusCode == HttpStatusCode.Unauthorized
                ? throw new MoveException($"{store} refuses the password in Admin:DoveadmPasswordFile. Compare it with Dovecot's doveadm_password")
                : Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(either.Token)) is JsonArray all
                    && all.Count == commands.Count
                ? [.. all.Select(Read)]
                : throw new JsonException("the answer is not doveadm's");
        }
        catch (Exception exception) when (
            exception is HttpRequestException or SocketException or IOException or JsonException or OperationCanceledException
            && !stop.IsCancellationRequested)
        {
            var why = limit.IsCancellationRequested ? $"no answer within {Patience.TotalSeconds:0} s" : exception.GetBaseException().Message.TrimEnd('.');
            throw new MoveException($"{store}: doveadm at {http.BaseAddress} failed: {PrintableText.Of(why)}", exception);
        }
    }

    // A request with a wrong password has done nothing, so it can be repeated.
    private async Task<HttpResponseMessage> PostAsync(byte[] body, LockCheck? requireRight, CancellationToken stop)
    {
        var first = _password;
        for (var tried = 0; ; tried++)
        {
            _password = (first + tried) % passwords.Count;
            var password = passwords[(first + tried) % passwords.Count];
            using var request = new HttpRequestMessage(HttpMethod.Post, "/doveadm/v1")
            {
                Content = new CheckedContent(body, requireRight) { Headers = { ContentType = new("application/json") } },
                Headers = { Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"doveadm:{password}"))) },
            };
            var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            if (response.StatusCode != HttpStatusCode.Unauthorized || tried == passwords.Count - 1)
            {
                return response;
            }

            response.Dispose();
        }
    }
}

internal enum DovecotVersion
{
    V23,
    V24,
}

/// <param name="Rows">Null if the command failed.</param>
internal sealed record DoveadmAnswer(JsonNode? Rows, int Exit);

/// <param name="Text">For the operator, after a colon. Empty if nothing was logged.</param>
/// <param name="IsLocked">True if another <c>backup</c> or <c>sync</c> of the user was running.</param>
internal sealed record LoggedError(string Text, bool IsLocked)
{
    public static LoggedError None { get; } = new("", IsLocked: false);
}
