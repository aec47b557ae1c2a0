using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Operations.Watching;

/// <summary>Sends the requests that <see cref="WatchEndpoints"/> answers.</summary>
internal static class WatchClient
{
    public static Task<AdminAnswer<T>> GetAsync<T>(this AdminClient client, Uri node, string path, CancellationToken stop)
        where T : class => client.SendAsync(HttpMethod.Get, node, path, TypeOf<T>(), stop);

    public static Task<AdminAnswer<T>> PostAsync<T>(this AdminClient client, Uri node, string path, CancellationToken stop, object? body = null)
        where T : class =>
        client.SendAsync(HttpMethod.Post, node, path, TypeOf<T>(), stop, body is null ? null : JsonSerializer.SerializeToUtf8Bytes(body, OperationJson.Line));

    private static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)OperationJson.Line.GetTypeInfo(typeof(T));
}
