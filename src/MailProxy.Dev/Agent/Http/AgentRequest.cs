using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace MailProxy.Dev.Agent.Http;

/// <summary>A request to the embedded Consul agent. The parameters and the body are parsed as Consul parses them.</summary>
/// <param name="Rest">The decoded part of the path after the endpoint's prefix, such as the key after <c>/v1/kv/</c>.</param>
internal sealed record AgentRequest(HttpContext Context, string Rest, AclToken Token)
{
    /// <summary>Maximum size of a body or value in octets, as in Consul (kv_max_value_size and txn_max_req_len).</summary>
    public const int MaxBody = 512 * 1024;

    // How long a blocking query waits for a change: by default, and at most. Both values are the same as in Consul.
    private static readonly TimeSpan DefaultWait = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    /// <summary>The first segment of <see cref="Rest"/>, such as <c>register</c>.</summary>
    public string Action => Rest.Split('/', 2)[0];

    /// <summary>The part of <see cref="Rest"/> after the action: an id, a name, or nothing.</summary>
    public string Id => Rest.Split('/', 2) is [_, var id] ? id : "";

    public string Method => Context.Request.Method;

    public bool IsGet => HttpMethods.IsGet(Method);

    public bool IsPut => HttpMethods.IsPut(Method);

    public CancellationToken Gone => Context.RequestAborted;

    public bool Has(string parameter) => Context.Request.Query.ContainsKey(parameter);

    public string? Text(string parameter) => Context.Request.Query.TryGetValue(parameter, out var values) ? values.ToString() : null;

    /// <summary>
    /// Reads a parameter as a number. Returns false if its value is not a number. If the parameter is missing, <paramref name="number"/> is null.
    /// </summary>
    public bool TryNumber(string parameter, out ulong? number)
    {
        number = null;
        if (Text(parameter) is not { } text)
        {
            return true;
        }

        var valid = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value);
        number = value;
        return valid;
    }

    /// <summary>Reads the parameters of a blocking query (long polling). Returns the error to send, or null if the parameters are valid.</summary>
    public AgentReply? Blocking(out BlockingQuery query)
    {
        query = default;
        if (Has("stale") && Has("consistent"))
        {
            return AgentReply.Text(400, "Cannot specify ?stale with ?consistent, conflicting semantics.");
        }

        if (!TryNumber("index", out var index))
        {
            return AgentReply.Text(400, "Invalid index");
        }

        var wait = DefaultWait;
        if (Text("wait") is { Length: > 0 } text && !GoDuration.TryParse(text, out wait))
        {
            return AgentReply.Text(400, "Invalid wait time");
        }

        wait = wait > MaxWait ? MaxWait : wait;
        query = new BlockingQuery(index ?? 0, wait == TimeSpan.Zero ? DefaultWait : wait);
        return null;
    }

    /// <summary>Reads the body. Returns null if the body is larger than <see cref="MaxBody"/>.</summary>
    public async Task<byte[]?> BodyAsync()
    {
        if (Context.Request.ContentLength > MaxBody)
        {
            return null;
        }

        using var collected = new MemoryStream();
        var piece = new byte[16 * 1024];
        int read;
        while ((read = await Context.Request.Body.ReadAsync(piece, Gone)) > 0)
        {
            if (collected.Length + read > MaxBody)
            {
                return null;
            }

            collected.Write(piece, 0, read);
        }

        return collected.ToArray();
    }

    /// <summary>Reads the body as JSON. Returns the value, or the error to send.</summary>
    /// <param name="mayBeEmpty">True to read an empty body as an empty object.</param>
    public async Task<(T? Value, AgentReply? Error)> JsonAsync<T>(JsonTypeInfo<T> type, bool mayBeEmpty = true)
        where T : class
    {
        if (await BodyAsync() is not { } body)
        {
            return (null, AgentReply.TooLarge(Context.Request.ContentLength ?? MaxBody + 1));
        }

        if (body.Length == 0 && !mayBeEmpty)
        {
            return (null, AgentReply.Text(400, "Request decode failed: EOF"));
        }

        try
        {
            var value = JsonSerializer.Deserialize(body.Length == 0 ? "{}"u8 : body, type);
            return value is null ? (null, AgentReply.Text(400, "Request decode failed: null")) : (value, null);
        }
        catch (JsonException e)
        {
            return (null, AgentReply.Text(400, $"Request decode failed: {e.Message}"));
        }
    }
}
