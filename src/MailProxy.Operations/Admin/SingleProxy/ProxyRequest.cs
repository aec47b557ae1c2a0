using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>A row of <see cref="ProxyRequests"/>, and the way to send it.</summary>
/// <typeparam name="TQuery">The parameters, as <see cref="QueryText"/> writes them.</typeparam>
/// <param name="json">The form of the answer; null for <see cref="OperationJson.Line"/>.</param>
internal class ProxyRequest<TQuery, TAnswer>(HttpMethod method, string path, JsonSerializerOptions? json = null)
    where TAnswer : class
{
    public HttpMethod Method => method;

    public string Path => path;

    public JsonSerializerOptions Json => json ?? OperationJson.Line;

    /// <summary>If set, the parameters are sent as a body of JSON. A client that sends a wrong body is shown this form.</summary>
    public string? BodyForm { get; init; }

    /// <summary>True for a POST that changes nothing.</summary>
    public bool OnlyLooks { get; init; }

    /// <summary>True for a POST of which an operation for support consists.</summary>
    public bool IsForSupport { get; init; }

    /// <summary>How long a healthy proxy may wait for something else before it answers.</summary>
    public TimeSpan NodeWait { get; init; }

    private JsonTypeInfo<TAnswer> AnswerType => (JsonTypeInfo<TAnswer>)Json.GetTypeInfo(typeof(TAnswer));

    public Task<AdminAnswer<TAnswer>> SendAsync(AdminClient client, Uri node, TQuery query, CancellationToken stop, TimeSpan probeWait = default)
    {
        if (BodyForm is not null)
        {
            return client.SendAsync(method, node, path, AnswerType, stop, JsonSerializer.SerializeToUtf8Bytes(query, Json), NodeWait + probeWait);
        }

        return client.SendAsync(method, node, path + QueryText.Write(query), AnswerType, stop, nodeWait: NodeWait + probeWait);
    }

    /// <summary>Fills in the parameters, so that <see cref="ProxyNodes"/> can send the request to each proxy.</summary>
    /// <param name="probeWait">For a request at which the proxy probes a store: how long that may take.</param>
    public Func<AdminClient, Uri, CancellationToken, Task<AdminAnswer<TAnswer>>> With(TQuery query, TimeSpan probeWait = default) =>
        (client, node, stop) => SendAsync(client, node, query, stop, probeWait);

    /// <summary>Sends a request that has many answers. Returns the reason for a failure, or null.</summary>
    public Task<string?> FollowAsync(AdminClient client, Uri node, TQuery query, Action<TAnswer> tell, CancellationToken stop) =>
        client.FollowAsync(method, node, path + QueryText.Write(query), AnswerType, tell, stop);

    public override string ToString() => $"{method} {path}";
}

/// <summary>A request without parameters.</summary>
internal sealed class ProxyRequest<TAnswer>(HttpMethod method, string path, JsonSerializerOptions? json = null)
    : ProxyRequest<NoQuery, TAnswer>(method, path, json)
    where TAnswer : class
{
    public Task<AdminAnswer<TAnswer>> AskAsync(AdminClient client, Uri node, CancellationToken stop) =>
        SendAsync(client, node, new(), stop);
}

internal sealed record NoQuery;
