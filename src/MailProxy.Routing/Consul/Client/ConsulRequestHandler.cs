using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using System.Web;

namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// What each request to Consul needs, whichever client has built it: the token, datacenter, namespace and partition, and the limits
/// for the answer's time and size. Throws <see cref="TimeoutException"/> if the whole answer does not come in time.
/// </summary>
internal sealed class ConsulRequestHandler(HttpMessageHandler network, ConsulOptions options, TimeProvider time) : DelegatingHandler(network)
{
    // A larger folder is read in parts. For that, the names of all its keys must fit into one answer.
    private const long MaxAnswerBytes = 64 * 1024 * 1024;
    private const long MaxNamesBytes = 256 * 1024 * 1024;

    private const string TokenHeader = "X-Consul-Token";

    public static readonly HttpRequestOptionsKey<bool> IsIndexOnly = new(nameof(IsIndexOnly));

    private static readonly AsyncLocal<StrongBox<bool>?> Filtered = new();

    private readonly ConsulToken _token = new(options);

    /// <summary>
    /// Call this in the async method that sends a request. The value becomes true if Consul has left out what the token may not read.
    /// The caller needs no access to the answer's headers, which a package's client does not give.
    /// </summary>
    public static StrongBox<bool> WatchAclFilter() => Filtered.Value = new();

    /// <summary>Returns the most bytes of an answer to a request with these parameters.</summary>
    public static long LimitOf(string parameters) => parameters.StartsWith("keys", StringComparison.Ordinal) ? MaxNamesBytes : MaxAnswerBytes;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var timeout = TimeoutOf(request.RequestUri!);
        request.RequestUri = WithScope(request.RequestUri!);
        var token = _token.Read();
        Authorize(request.Headers, token);
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var response = await ReceiveAsync(request, either.Token);
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden && _token.IsReplaced(token))
            {
                response.Dispose();
                Authorize(request.Headers, _token.Read());
                response = await ReceiveAsync(request, either.Token);
            }

            Filtered.Value?.Value = response.Headers.TryGetValues("X-Consul-Results-Filtered-By-ACLs", out var values) && values.Contains("true");
            return response;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"no answer within {timeout.TotalSeconds:0.#} s", e);
        }
    }

    private async Task<HttpResponseMessage> ReceiveAsync(HttpRequestMessage request, CancellationToken stop)
    {
        var response = await base.SendAsync(request, stop);
        try
        {
            if (response.IsSuccessStatusCode && request.Options.TryGetValue(IsIndexOnly, out var isIndexOnly) && isIndexOnly)
            {
                response.Content.Dispose();
                response.Content = new ByteArrayContent([]);
            }

            await response.Content.LoadIntoBufferAsync(LimitOf(request.RequestUri!.Query.TrimStart('?')), stop);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private void Authorize(HttpRequestHeaders headers, string? token)
    {
        if (options.HttpAuth.Length != 0)
        {
            headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(options.HttpAuth)));
        }

        headers.Remove(TokenHeader);
        if (token is not null)
        {
            headers.TryAddWithoutValidation(TokenHeader, token);
        }
    }

    // A blocking query names its wait in milliseconds. Consul lengthens it by a random amount, up to one sixteenth.
    private TimeSpan TimeoutOf(Uri uri)
    {
        if (HttpUtility.ParseQueryString(uri.Query)["wait"] is not [.. var number, 'm', 's'])
        {
            return options.RequestTimeout;
        }

        var wait = TimeSpan.FromMilliseconds(long.Parse(number, CultureInfo.InvariantCulture));
        return options.RequestTimeout + wait + (wait / 16);
    }

    private Uri WithScope(Uri uri)
    {
        // The agent's own endpoints do not accept the datacenter parameter.
        var isOfAgent = uri.AbsolutePath.StartsWith("/v1/agent/", StringComparison.Ordinal);
        (string Name, string Value)[] scope = [("dc", isOfAgent ? "" : options.Datacenter), ("ns", options.Namespace), ("partition", options.Partition)];
        var added = string.Join('&', scope.Where(one => one.Value.Length != 0).Select(one => $"{one.Name}={Uri.EscapeDataString(one.Value)}"));
        return added.Length == 0 ? uri : new(uri.AbsoluteUri + (uri.Query.Length == 0 ? '?' : '&') + added);
    }
}
