using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MailProxy.Testing.OAuth;

/// <summary>An authorization server on 127.0.0.1 with discovery, changing keys, signed tokens and introspection. A test can replace any answer.</summary>
public sealed class TestIssuer : IAsyncDisposable
{
    /// <summary>The client for introspection. Id and secret contain characters that a form must encode.</summary>
    public const string ClientId = "mail proxy";

    public const string ClientSecret = "s:e+c%r&t";

    private readonly TimeProvider _time;
    private readonly WebApplication _application;
    private readonly List<TestKey> _keys = [TestKey.First()];

    private TestIssuer(int port, TimeProvider time)
    {
        _time = time;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        _application = builder.Build();
        _application.Run(ServeAsync);
    }

    /// <summary>The server's URL, which is also the issuer in its tokens.</summary>
    public string Url { get; private set; } = "";

    public int Port => new Uri(Url).Port;

    /// <summary>The current signing key.</summary>
    public TestKey Key => _keys[^1];

    /// <summary>Replaces the published key set. If null, the server publishes its own keys.</summary>
    public Func<JsonNode>? Keys { get; set; }

    /// <summary>Intercepts requests. If it returns true, the server does not handle the request.</summary>
    public Func<HttpContext, Task<bool>>? Instead { get; set; }

    /// <summary>The introspection response for each token. Other tokens are reported as inactive.</summary>
    public ConcurrentDictionary<string, JsonObject> Active { get; } = new();

    /// <summary>Requested paths.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    public static async Task<TestIssuer> StartAsync(TimeProvider? time = null, int port = 0)
    {
        var issuer = new TestIssuer(port, time ?? TimeProvider.System);
        await issuer._application.StartAsync();
        issuer.Url = issuer._application.Urls.Single();
        return issuer;
    }

    /// <summary>Signs with a new key from now on. The old keys stay published unless they are withdrawn.</summary>
    public void Rotate(TestKey key, bool withdraw = false)
    {
        if (withdraw)
        {
            _keys.ForEach(old => old.Dispose());
            _keys.Clear();
        }

        _keys.Add(key);
    }

    /// <summary>The claims of a valid token.</summary>
    public JsonObject Claims(string user = "alice@example.org") => new()
    {
        ["iss"] = Url,
        ["sub"] = "4711",
        ["aud"] = "mail",
        ["email"] = user,
        ["scope"] = "openid imap",
        ["iat"] = Now(),
        ["nbf"] = Now(),
        ["exp"] = Now() + 300,
    };

    /// <summary>The current time in Unix seconds.</summary>
    public long Now() => _time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Returns a valid token, with the test's changes applied.</summary>
    public string Token(Action<JsonObject>? claims = null, Action<JsonObject>? header = null, TestKey? key = null, string user = "alice@example.org")
    {
        key ??= Key;
        var (head, body) = (new JsonObject { ["alg"] = key.Algorithm, ["typ"] = "at+jwt", ["kid"] = key.Id }, Claims(user));
        header?.Invoke(head);
        claims?.Invoke(body);
        return key.Sign(head, body);
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        _keys.ForEach(key => key.Dispose());
    }

    private async Task ServeAsync(HttpContext context)
    {
        Requests.Enqueue(context.Request.Path);
        if (Instead is { } instead && await instead(context))
        {
            return;
        }

        var answer = context.Request.Path.Value switch
        {
            "/.well-known/openid-configuration" => new JsonObject { ["issuer"] = Url, ["jwks_uri"] = Url + "/keys" },
            "/keys" => Keys?.Invoke() ?? new JsonObject { ["keys"] = new JsonArray([.. _keys.Select(key => key.ToJwk())]) },
            "/introspect" when IsOurClient(context) => await IntrospectAsync(context),
            "/introspect" => Refuse(context, 401),
            _ => Refuse(context, 404),
        };
        await context.Response.WriteAsync(answer?.ToJsonString() ?? "");
    }

    private async Task<JsonNode?> IntrospectAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync();
        return Active.TryGetValue(form["token"].ToString(), out var answer) ? answer.DeepClone() : new JsonObject { ["active"] = false };
    }

    // Checks the client's credentials as in RFC 6749 2.3.1.
    private static bool IsOurClient(HttpContext context)
    {
        var header = context.Request.Headers.Authorization.ToString();
        if (context.Request.Method != "POST" || !header.StartsWith("Basic ", StringComparison.Ordinal))
        {
            return false;
        }

        var parts = Encoding.ASCII.GetString(Convert.FromBase64String(header["Basic ".Length..])).Split(':');
        return parts is [var id, var secret] && WebUtility.UrlDecode(id) == ClientId && WebUtility.UrlDecode(secret) == ClientSecret;
    }

    private static JsonNode? Refuse(HttpContext context, int status)
    {
        context.Response.StatusCode = status;
        return null;
    }
}
