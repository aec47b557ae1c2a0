using System.Net.Http.Headers;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Sends requests to Consul and reads the answers. The handler adds the token and the limits.</summary>
public sealed class ConsulHttp(HttpMessageHandler handler, ConsulAddress address, TimeProvider time) : IDisposable
{
    private readonly HttpClient _http = new(handler) { BaseAddress = address.BaseUri, Timeout = Timeout.InfiniteTimeSpan };

    // A query that is sent again waits at least this long, so that it can end without a change.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);

    private CancellationTokenSource _restart = new();

    internal string Address { get; } = address.ToString();

    /// <summary>Sends a read request, which may wait until the data changes.</summary>
    /// <param name="path">The path below <c>/v1/</c>, percent-encoded and without parameters.</param>
    /// <param name="flags">The parameters of this endpoint, e.g. <c>recurse</c>.</param>
    /// <param name="query">The required freshness of the data, and the longest time to wait for a change.</param>
    internal async Task<ConsulReply> ReadAsync(string path, string flags, ConsulQuery query, CancellationToken cancellationToken)
    {
        if (query.Index == 0 || query.Wait <= ShortestWait)
        {
            return await ReadOnceAsync(path, flags, query, cancellationToken);
        }

        var (began, wait) = (time.GetTimestamp(), query.Wait);
        while (true)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(Volatile.Read(ref _restart).Token, cancellationToken);
            try
            {
                return await ReadOnceAsync(path, flags, query with { Wait = wait }, either.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                var left = query.Wait - time.GetElapsedTime(began);
                wait = left > ShortestWait ? left : ShortestWait;
            }
        }
    }

    /// <summary>Sends the blocking queries that are under way again. Their callers notice nothing.</summary>
    internal Task RestartQueriesAsync() => Interlocked.Exchange(ref _restart, new()).CancelAsync();

    private Task<ConsulReply> ReadOnceAsync(string path, string flags, ConsulQuery query, CancellationToken cancellationToken)
    {
        var parameters = new List<string>();
        if (flags.Length != 0)
        {
            parameters.Add(flags);
        }

        if (query.Stale)
        {
            parameters.Add("stale");
        }

        if (query.Consistent)
        {
            parameters.Add("consistent");
        }

        if (query.Index > 0)
        {
            parameters.Add(string.Create(CultureInfo.InvariantCulture, $"index={query.Index}&wait={(long)query.Wait.TotalMilliseconds}ms"));
        }

        return SendAsync(HttpMethod.Get, path, string.Join('&', parameters), null, query.IsIndexOnly, cancellationToken);
    }

    public void Dispose()
    {
        _http.Dispose();
        _restart.Dispose();
    }

    /// <summary>Sends a write request, or a read request that does not wait for a change.</summary>
    internal Task<ConsulReply> SendAsync(HttpMethod method, string path, string parameters, ReadOnlyMemory<byte>? body, CancellationToken cancellationToken) =>
        SendAsync(method, path, parameters, body, isIndexOnly: false, cancellationToken);

    private async Task<ConsulReply> SendAsync(
        HttpMethod method, string path, string parameters, ReadOnlyMemory<byte>? body, bool isIndexOnly, CancellationToken cancellationToken)
    {
        var what = $"{method} {Address}/v1/{path}";
        using var request = new HttpRequestMessage(method, "/v1/" + path + (parameters.Length == 0 ? "" : "?" + parameters));
        request.Options.Set(ConsulRequestHandler.IsIndexOnly, isIndexOnly);
        if (body is { } content)
        {
            request.Content = new ReadOnlyMemoryContent(content);
        }

        var isFiltered = ConsulRequestHandler.WatchAclFilter();
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseContentRead, cancellationToken);
            var bytes = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            var index = Header(response.Headers, "X-Consul-Index");
            return new ConsulReply(what, (int)response.StatusCode, bytes, ParseIndex(index), Header(response.Headers, "X-Consul-KnownLeader") != "false")
            {
                Rule = MissingRule.Of(
                    method, path,
                    isList: parameters.StartsWith("recurse", StringComparison.Ordinal) || parameters.StartsWith("keys", StringComparison.Ordinal)),
                IsFiltered = isFiltered.Value,
            };
        }
        catch (Exception e) when (e is TimeoutException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new ConsulException(ConsulFault.Timeout, $"{what}: {e.Message}", 0, e) { Silence = e.Message };
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new ConsulException(
                ConsulFault.Temporary,
                $"{what}: the answer is larger than {ConsulRequestHandler.LimitOf(parameters) / 1024 / 1024} MiB. If these are pins, delete some (docs/pins.md)",
                0, e)
            {
                IsTooLarge = true,
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or InvalidDataException)
        {
            var silence = (e.InnerException ?? e).Message;
            throw new ConsulException(ConsulFault.Unreachable, $"{what}: {silence}", 0, e) { Silence = silence };
        }
    }

    private static string? Header(HttpResponseHeaders headers, string name) => headers.TryGetValues(name, out var values) ? values.FirstOrDefault() : null;

    private static ulong ParseIndex(string? text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : 0;
}

/// <summary>The required freshness of the data, and the longest time that a request waits for a change.</summary>
/// <param name="Index">Consul answers when the data has changed since this index. With index 0, Consul answers at once.</param>
/// <param name="Wait">The longest time that Consul waits for a change. Consul may wait up to a sixteenth longer than this.</param>
/// <param name="Stale">True if any Consul server may answer, and not only the leader. Consul then answers even without a leader, but the data may be
/// old.</param>
/// <param name="Consistent">
/// True if the leader must confirm with the other Consul servers that it is still the leader before it answers. This costs a round trip between the servers.
/// </param>
public readonly record struct ConsulQuery(ulong Index = 0, TimeSpan Wait = default, bool Stale = false, bool Consistent = false)
{
    /// <summary>True to leave the body of the answer unread.</summary>
    internal bool IsIndexOnly { get; init; }
}
