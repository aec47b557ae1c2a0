using System.Net.Http.Headers;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Sends requests to Consul and reads the answers. Limits the size of each answer and the time to wait for it.</summary>
internal sealed class ConsulHttp(HttpMessageHandler handler, ConsulAddress address, ConsulOptions options, ConsulToken token, TimeProvider time) : IDisposable
{
    // 64 MiB is enough to list several hundred thousand pins. A pin is a Consul key that assigns one user to a store.
    private const long MaxAnswerBytes = 64 * 1024 * 1024;

    private readonly HttpClient _http = new(new Transport.Tls.AbsoluteNames(handler))
    {
        BaseAddress = address.BaseUri,
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = MaxAnswerBytes,
    };

    // A query that is sent again waits at least this long, so that it can end without a change.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);

    private CancellationTokenSource _restart = new();

    public string Address { get; } = address.ToString();

    /// <summary>Sends a read request, which may wait until the data changes.</summary>
    /// <param name="path">The path below <c>/v1/</c>, percent-encoded and without parameters.</param>
    /// <param name="flags">The parameters of this endpoint, e.g. <c>recurse</c>.</param>
    /// <param name="query">The required freshness of the data, and the longest time to wait for a change.</param>
    public async Task<ConsulReply> ReadAsync(string path, string flags, ConsulQuery query, CancellationToken cancellationToken)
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
    public Task RestartQueriesAsync() => Interlocked.Exchange(ref _restart, new()).CancelAsync();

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

        var timeout = options.RequestTimeout;
        if (query.Index > 0)
        {
            parameters.Add(string.Create(CultureInfo.InvariantCulture, $"index={query.Index}&wait={(long)query.Wait.TotalMilliseconds}ms"));

            // Consul lengthens the requested wait by a random amount, up to one sixteenth.
            timeout += query.Wait + (query.Wait / 16);
        }

        return SendAsync(HttpMethod.Get, path, string.Join('&', parameters), null, timeout, cancellationToken);
    }

    /// <summary>Sends a write request, or a read request that does not wait for a change.</summary>
    public Task<ConsulReply> SendAsync(HttpMethod method, string path, string parameters, ReadOnlyMemory<byte>? body, CancellationToken cancellationToken) =>
        SendAsync(method, path, parameters, body, options.RequestTimeout, cancellationToken);

    public void Dispose()
    {
        _http.Dispose();
        _restart.Dispose();
    }

    private async Task<ConsulReply> SendAsync(
        HttpMethod method, string path, string parameters, ReadOnlyMemory<byte>? body, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var what = $"{method} {Address}/v1/{path}";
        using var request = new HttpRequestMessage(method, "/v1/" + path + QueryString(path, parameters));
        if (options.HttpAuth.Length != 0)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(options.HttpAuth)));
        }

        if (token.Read() is { } secret)
        {
            request.Headers.TryAddWithoutValidation("X-Consul-Token", secret);
        }

        if (body is { } content)
        {
            request.Content = new ReadOnlyMemoryContent(content);
        }

        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseContentRead, either.Token);
            var bytes = await response.Content.ReadAsByteArrayAsync(either.Token);
            if ((int)response.StatusCode is 401 or 403)
            {
                token.Forget();
            }

            var index = Header(response.Headers, "X-Consul-Index");
            return new ConsulReply(what, (int)response.StatusCode, bytes, ParseIndex(index), Header(response.Headers, "X-Consul-KnownLeader") != "false")
            {
                Rule = MissingRule.Of(
                    method, path,
                    isList: parameters.StartsWith("recurse", StringComparison.Ordinal) || parameters.StartsWith("keys", StringComparison.Ordinal)),
                IsFiltered = Header(response.Headers, "X-Consul-Results-Filtered-By-ACLs") == "true",
            };
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            var silence = $"no answer within {timeout.TotalSeconds:0.#} s";
            throw new ConsulException(ConsulFault.Timeout, $"{what}: {silence}", 0, e) { Silence = silence };
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new ConsulException(
                ConsulFault.Temporary,
                $"{what}: the answer is larger than {MaxAnswerBytes / 1024 / 1024} MiB. If these are pins, delete some (docs/pins.md)", 0, e)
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

    // The agent's own endpoints (/v1/agent) do not accept the datacenter parameter.
    private string QueryString(string path, string parameters)
    {
        string[] all =
        [
            parameters,
            options.Datacenter.Length == 0 || path.StartsWith("agent/", StringComparison.Ordinal) ? "" : "dc=" + Uri.EscapeDataString(options.Datacenter),
            options.Namespace.Length == 0 ? "" : "ns=" + Uri.EscapeDataString(options.Namespace),
            options.Partition.Length == 0 ? "" : "partition=" + Uri.EscapeDataString(options.Partition),
        ];
        var text = string.Join('&', all.Where(one => one.Length != 0));
        return text.Length == 0 ? "" : "?" + text;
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
public readonly record struct ConsulQuery(ulong Index = 0, TimeSpan Wait = default, bool Stale = false, bool Consistent = false);
