using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MailProxy.ForeignStores.Clients;

/// <summary>Dovecot's HTTP API at one server. Errors come inside a status 200, as the exit code that the command <c>doveadm</c> would have.</summary>
/// <param name="http">Has the API's address, no time limit, and a new connection for each request.</param>
internal sealed class Doveadm(HttpClient http, string store, string password, TimeProvider time)
{
    /// <summary>EX_NOUSER of sysexits.h.</summary>
    public const int NoSuchUser = 67;

    /// <summary>The exit code for a user, session or file that does not exist.</summary>
    public const int NotFound = 68;

    /// <summary>Stands for an error without an exit code, such as an unknown parameter.</summary>
    public const int NotUnderstood = -1;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Runs a command, and returns its rows.</summary>
    /// <exception cref="MoveException">The command failed.</exception>
    public async Task<JsonNode> RequireAsync(string command, JsonObject parameters, CancellationToken stop)
    {
        var user = (string?)parameters["user"];
        var answer = await RunAsync(command, parameters, stop);
        return answer.Rows ?? throw new MoveException($"{store}: doveadm {command} ended with {answer.Exit}{(await ErrorAsync(user, stop)).Text}");
    }

    public async Task<DoveadmAnswer> RunAsync(string command, JsonObject parameters, CancellationToken stop, bool isLong = false) =>
        (await RunAsync([(command, parameters)], isLong, stop))[0];

    /// <summary>Runs commands in one process. After a command for a user, that process has no rights of root any more.</summary>
    /// <param name="isLong">True to wait without a limit.</param>
    /// <exception cref="MoveException">No answer came. The commands may still be running.</exception>
    public async Task<IReadOnlyList<DoveadmAnswer>> RunAsync(
        IReadOnlyList<(string Command, JsonObject Parameters)> commands, bool isLong, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(isLong ? Timeout.InfiniteTimeSpan : Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stop);
        var body = new JsonArray([.. commands.Select(one => new JsonArray(one.Command, one.Parameters.DeepClone(), "t"))]);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/doveadm/v1")
        {
            Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body.ToJsonString())) { Headers = { ContentType = new("application/json") } },
            Headers = { Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"doveadm:{password}"))) },
        };
        try
        {
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            return response.StatusCode == HttpStatusCode.Unauthorized
                ? throw new MoveException($"{store} refuses the password in Admin:DoveadmPasswordFile. Compare it with Dovecot's doveadm_password")
                : JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(either.Token)) is JsonArray all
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

    /// <summary>Returns the first errors of the last seconds that Dovecot has logged for a user.</summary>
    public async Task<LoggedError> ErrorAsync(string? user, CancellationToken stop, DateTimeOffset? since = null)
    {
        var from = ((since ?? time.GetUtcNow().AddSeconds(-2)).ToUnixTimeSeconds() - 1).ToString(CultureInfo.InvariantCulture);
        var errors = (await RunAsync("logErrors", new() { ["since"] = from }, stop)).Rows as JsonArray ?? [];
        var ours = errors.Where(error => user is not null && $"{error?["prefix"]}".Contains($"({user})", StringComparison.Ordinal))
            .Select(error => $"{error!["text"]}").Distinct().Take(2).ToList();
        if (ours.Count == 0)
        {
            return LoggedError.None;
        }

        // Dovecot's exit code for a lock is that of every temporary failure. Only its log names the lock's file.
        var isLocked = ours.Exists(text => text.Contains(".dovecot-sync.lock", StringComparison.Ordinal));
        return new($": {PrintableText.Of(string.Join("; ", ours))}", isLocked);
    }

    private static DoveadmAnswer Read(JsonNode? answer) => answer is JsonArray and [JsonValue kind, { } value, ..] && kind.ToString() == "doveadmResponse"
        ? new(value, 0)
        : new(null, answer is JsonArray and [_, JsonObject error, ..] && error["exitCode"] is JsonValue code && code.TryGetValue<int>(out var exit) && exit != 0
            ? exit : NotUnderstood);
}

/// <param name="Rows">Null if the command failed.</param>
internal sealed record DoveadmAnswer(JsonNode? Rows, int Exit);

/// <param name="Text">For the operator, after a colon. Empty if nothing was logged.</param>
/// <param name="IsLocked">True if another <c>backup</c> of the user was running.</param>
internal sealed record LoggedError(string Text, bool IsLocked)
{
    public static LoggedError None { get; } = new("", IsLocked: false);
}
