using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text.Json;
using MailProxy.WebConsole.Api;

namespace MailProxy.WebConsole.Tests;

/// <summary>Answers like a cluster with two proxies, and remembers the changes that it was asked for.</summary>
internal sealed class FixedOperatorApi : IOperatorApi
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    public ConcurrentQueue<string> Changes { get; } = new();

    /// <summary>The error with which every request fails, or null for normal answers.</summary>
    public string? Problem { get; set; }

    /// <summary>True for a cluster without stores, users and sessions.</summary>
    public bool IsEmpty { get; set; }

    public int Sessions { get; set; } = 40;

    public Task<string> SendAsync(ApiRequest request, ClaimsPrincipal who, CancellationToken cancellationToken)
    {
        if (Problem is { } problem)
        {
            throw new ApiException(problem);
        }

        if (request.Method != "GET")
        {
            Changes.Enqueue(Text(request));
            return Task.FromResult("{}");
        }

        return Task.FromResult(JsonSerializer.Serialize(Answer(request), Json));
    }

    public async IAsyncEnumerable<string> FollowAsync(ApiRequest request, ClaimsPrincipal who, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.Yield();
        if (Problem is { } problem)
        {
            throw new ApiException(problem);
        }

        if (request.Path == "/trace")
        {
            yield return """{"node":"proxy-1","time":"2026-12-24T10:00:00Z","session":"s1","from":"client","text":"a LOGIN (left out)"}""";
            yield return """{"node":"proxy-1","time":"2026-12-24T10:00:01Z","session":"s1","from":"store","text":"L OK <b>Logged in</b>"}""";
            yield break;
        }

        Changes.Enqueue(Text(request));
        yield return """{"step":"copying","seconds":0.1,"text":"store-2 copies the mail"}""";
        yield return """{"done":true,"user":"alice@example.org","store":"store-2","heldSeconds":0.2}""";
    }

    private static string Text(ApiRequest request) => $"{request.Method} {request.Path} {string.Join(' ', request.Values.Select(value => $"{value.Name}={value.Value}"))}";

    private object Answer(ApiRequest request) => request.Path switch
    {
        "/proxies" => new object[] { Proxy("proxy-1", Node("proxy-1")), Proxy("proxy-2", null) },
        "/stores" => new { stores = IsEmpty ? [] : new[] { Store("store-1", "online"), Store("store-2", "offline"), Store("store-3", "online") }, unanswered = Array.Empty<object>() },
        "/servers" => IsEmpty ? Array.Empty<object>() : [Servers()],
        "/slots" => IsEmpty ? new { count = 0, epoch = 0 } : new
        {
            count = 4096,
            epoch = 3,
            stores = new[]
            {
                new { store = "store-1", slots = 3072, share = 0.75, weight = 3, ranges = "0-1023, 2048-4095" },
                new { store = "store-2", slots = 1024, share = 0.25, weight = 1, ranges = "1024-2047" },
            },
        },
        "/logins" => new
        {
            minutes = Enumerable.Range(0, 60).Select(minute => new
            {
                minute = DateTimeOffset.UnixEpoch.AddMinutes(minute),
                served = 100,
                failed = IsEmpty ? [] : new Dictionary<string, int> { ["bad_credentials"] = minute % 7, ["store_unreachable"] = minute > 50 ? 20 : 0 },
            }),
            unanswered = Array.Empty<object>(),
        },
        "/sessions" => SessionList(IsEmpty ? 0 : Sessions),
        "/users/{user}/sessions" => SessionList(IsEmpty ? 0 : 2),
        "/users/{user}" => User(request.Values[0].Value!),
        _ => throw new ApiException($"There is no request {request.Path}."),
    };

    private static object Proxy(string name, object? node) => new
    {
        listed = new { node = name, version = "0.1.0+abc", started = DateTimeOffset.UnixEpoch, admin = "https://10.0.0.1:8083/" },
        node,
        problem = node is null ? "10.0.0.2:8083 did not answer within 5 s" : null,
    };

    private static object Node(string name) => new
    {
        name,
        version = "0.1.0",
        state = "serving",
        isReady = true,
        checks = new[] { new { name = "certificates", problem = (string?)null, detail = "mail.pem ends in 3 days", needsCare = true } },
        sessions = 4321,
        spliced = 4000,
        byStore = new Dictionary<string, int>(),
    };

    private static object Store(string id, string health) => new
    {
        id,
        address = "10.0.1.1",
        ports = new Dictionary<string, int> { ["imaps"] = 993 },
        health = "online",
        @operator = health == "offline" ? "offline" : null,
        detail = "",
        sessions = 2000,
        unreachable = Array.Empty<object>(),
    };

    private static object Servers() => new
    {
        store = "store-1",
        epoch = 4,
        missing = Array.Empty<string>(),
        unconfirmed = Array.Empty<string>(),
        lost = Array.Empty<string>(),
        servers = new[]
        {
            new { name = "mail-1", address = "10.0.1.1", weight = 1, places = 600, sessions = 1200, state = "up", why = "" },
            new { name = "mail-2", address = "10.0.1.2", weight = 1, places = 424, sessions = 800, state = "draining", why = "by an operator" },
        },
    };

    private static object SessionList(int count) => new
    {
        sessions = Enumerable.Range(0, count).Select(index => new
        {
            node = "proxy-1",
            id = $"s{index}",
            protocol = "imaps",
            phase = "Splicing",
            seconds = 60.0 * index,
            client = $"192.0.2.{index % 250}:40000",
            user = $"user{index}@example.org",
            store = "store-1",
            why = "home in the directory",
            tls = "Tls13",
            bytesIn = 1000L * index,
            bytesOut = 20000L * index,
            isEnding = false,
        }),
        total = count,
        unanswered = Array.Empty<object>(),
    };

    private object User(string name) => new
    {
        user = name,
        cause = IsEmpty ? "none" : "bad_credentials",
        sentence = IsEmpty ? $"Nothing keeps {name} from logging in." : $"{name} sends a wrong password.",
        nodes = new[]
        {
            new
            {
                node = "proxy-1",
                name,
                account = new { state = "active", detail = "", users = Array.Empty<string>() },
                heldBack = Array.Empty<object>(),
                route = new
                {
                    store = "store-1",
                    state = "online",
                    dial = "10.0.1.1:993",
                    outcome = "Routed",
                    detail = "home in the directory",
                    rules = new[] { new { rule = "DirectoryHome", key = "home in the directory", says = "store-1, online", decides = true } },
                },
                store = Array.Empty<object>(),
                sessions = 2,
                refused = IsEmpty ? [] : new[]
                {
                    new
                    {
                        first = DateTimeOffset.UnixEpoch,
                        last = DateTimeOffset.UnixEpoch,
                        count = 3,
                        protocol = "imaps",
                        client = "192.0.2.1:5",
                        name,
                        reason = "bad_credentials",
                        detail = "<script>alert(1)</script>",
                        program = "Thunderbird",
                        session = "s1",
                    },
                },
            },
        },
        unanswered = Array.Empty<object>(),
    };
}
