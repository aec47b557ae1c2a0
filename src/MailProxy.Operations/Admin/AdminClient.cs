using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;
using MailProxy.Http;

namespace MailProxy.Operations.Admin;

/// <summary>
/// Client of the nodes' admin API. The nodes' addresses come from Consul, where an attacker could register a false address. Therefore the client sends the
/// token only to this machine, or over TLS with a verified certificate.
/// </summary>
public sealed class AdminClient : IDisposable
{
    /// <summary>Marks a request as a part of a command that writes its own audit line.</summary>
    public const string AuditedHeader = "MailProxy-Audited";

    private readonly HttpClient _http;
    private readonly AdminClientSettings _settings;

    public AdminClient(AdminClientSettings settings)
    {
        _settings = settings;
        var handler = settings.Network ?? new SocketsHttpHandler
        {
            UseCookies = false,
            AllowAutoRedirect = false,
            UseProxy = false,
            PooledConnectionLifetime = KeptConnections.GreatestAge,
            ConnectTimeout = settings.Patience,
            ConnectCallback = ConnectAsync,
            SslOptions = ClientTls.Options(settings.Authorities, settings.Certificate),
        };
        _http = new HttpClient(handler, disposeHandler: settings.Network is null) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>
    /// Sends a request whose answer has a JSON object on each line, and calls <paramref name="tell"/> for each. Returns null
    /// if the node ended the answer normally, and otherwise the reason for the failure.
    /// </summary>
    public async Task<string?> FollowAsync<T>(
        HttpMethod method, Uri node, string path, JsonTypeInfo<T> type, Action<T> tell, CancellationToken cancellationToken)
    {
        if (Refusal(node) is { } refusal)
        {
            return refusal;
        }

        try
        {
            using var request = RequestTo(method, node, path, _settings.PeerName);
            using var response = await SendWithinAsync(_settings.Patience, request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                return Explain(node, response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken));
            }

            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            var lines = JsonSerializer.DeserializeAsyncEnumerable(body, type, topLevelValues: true, cancellationToken);
            await foreach (var line in lines)
            {
                tell(line!);
            }

            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{node.Authority} did not answer within {_settings.Patience.TotalSeconds:0} s";
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException)
        {
            return $"{node.Authority}: {Explain(exception)}";
        }
    }

    /// <summary>Sends an operator's command to a node, and passes each event of the answer on. Returns why it has not ended, or null.</summary>
    internal async Task<string?> SendCommandAsync(
        RemoteNode node, string path, AdminCommand command, Func<SseItem<string>, Task> take, CancellationToken cancellationToken)
    {
        if (Refusal(node.Url) is { } refusal)
        {
            return refusal;
        }

        var authority = node.Url.Authority;
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(command, AdminJson.Default.AdminCommand);
            using var request = RequestTo(HttpMethod.Post, node.Url, path, node.CertificateName, json);
            using var response = await SendWithinAsync(_settings.Patience, request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                var problem = response.Content.Headers.ContentType?.MediaType == AdminProblem.ContentType
                    ? (await JsonSerializer.DeserializeAsync(body, AdminJson.Default.AdminProblem, cancellationToken))?.Detail : null;
                return problem ?? $"{authority} answered {(int)response.StatusCode}: is that the admin API of a proxy?";
            }

            await foreach (var item in SseParser.Create(body).EnumerateAsync(cancellationToken))
            {
                await take(item);
                if (item.EventType == AdminCommandEvents.Exit)
                {
                    return null;
                }
            }

            return $"{authority}: the connection ended before the command did";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{authority} did not answer within {_settings.Patience.TotalSeconds:0} s";
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException)
        {
            return $"{authority}: {Explain(exception)}";
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Sends any request, and reads its JSON.</summary>
    /// <param name="nodeWait">How long a healthy node may wait before it answers this request. The timeout is that much longer.</param>
    public async Task<AdminAnswer<T>> SendAsync<T>(
        HttpMethod method, Uri node, string path, JsonTypeInfo<T> type, CancellationToken cancellationToken, byte[]? json = null,
        TimeSpan nodeWait = default)
        where T : class
    {
        if (Refusal(node) is { } refusal)
        {
            return new AdminAnswer<T>(null, refusal);
        }

        var timeout = _settings.Patience + nodeWait;
        try
        {
            using var request = RequestTo(method, node, path, _settings.PeerName, json);
            request.Headers.Add(AuditedHeader, "1");
            using var response = await SendWithinAsync(timeout, request, HttpCompletionOption.ResponseContentRead, cancellationToken);
            var octets = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return response.IsSuccessStatusCode
                ? new AdminAnswer<T>(JsonSerializer.Deserialize(octets, type), null)
                : new AdminAnswer<T>(null, Explain(node, response.StatusCode, octets)) { IsAlive = response.StatusCode != HttpStatusCode.MisdirectedRequest };
        }
        catch (JsonException)
        {
            return new AdminAnswer<T>(null, $"{node.Authority} answered, but it is not an admin API");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new AdminAnswer<T>(null, $"{node.Authority} did not answer within {Math.Floor(timeout.TotalSeconds):0} s");
        }
        catch (HttpRequestException exception)
        {
            var isAlive = exception.HttpRequestError is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError);
            return new AdminAnswer<T>(null, $"{node.Authority}: {Explain(exception)}") { IsAlive = isAlive };
        }
    }

    private async Task<HttpResponseMessage> SendWithinAsync(
        TimeSpan timeout, HttpRequestMessage request, HttpCompletionOption until, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return await _http.SendAsync(request, until, limit.Token);
    }

    // A pod that is killed closes no connection, and a command may be silent for minutes.
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = await Dialer.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, stop);
        var stream = new NetworkStream(socket, ownsSocket: true);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 10);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 4);
        return stream;
    }

    private HttpRequestMessage RequestTo(HttpMethod method, Uri node, string path, string? certificateName, byte[]? json = null)
    {
        var request = new HttpRequestMessage(method, new Uri(node, path))
        {
            Content = json is null ? null : new ByteArrayContent(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } },
        };
        request.Headers.Authorization = _settings.Token is { } token && _settings.GetsToken(node) ? new("Bearer", token.Reveal()) : null;

        // .NET verifies the certificate for the name in this header.
        request.Headers.Host = node.Scheme == "https" ? certificateName : null;
        if (node.Fragment is ['#', .. var name])
        {
            request.Headers.Add(NodeName.Header, name);
        }

        return request;
    }

    private string? Refusal(Uri node) => node.Scheme switch
    {
        "https" when _settings.Authorities is null =>
            $"{node.Authority} is reached by https: name the CA that signs the nodes' certificates in Admin:Authorities",
        "https" => null,
        "http" when IPAddress.TryParse(node.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address) => null,
        _ => $"{node.Authority} is on another machine and does not use https, so nothing is sent there: give its admin API a certificate",
    };

    private static string Explain(Uri node, HttpStatusCode status, byte[] octets) => status == HttpStatusCode.NotFound
        ? $"{node.Authority} does not support this request: it runs an older version of MailProxy"
        : $"{node.Authority} answered {(int)status}: {ErrorOf(octets)}";

    private static string ErrorOf(byte[] octets)
    {
        try
        {
            return JsonSerializer.Deserialize(octets, AdminJson.Default.AdminError)?.Error ?? "no reason";
        }
        catch (JsonException)
        {
            return "no reason";
        }
    }

    private static string Explain(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is AuthenticationException or SocketException)
            {
                return cause.Message;
            }
        }

        return exception.Message;
    }
}

/// <param name="Value">The answer; null if the request failed.</param>
/// <param name="Problem">The reason for the failure, as a text for the operator; null if the request succeeded.</param>
public sealed record AdminAnswer<T>(T? Value, string? Problem)
    where T : class
{
    /// <summary>True if the request failed although the node reacted, as by refusing the token or the handshake.</summary>
    public bool IsAlive { get; init; }
}

/// <param name="Token">The token to send; null if the nodes need none.</param>
/// <param name="Authorities">
/// The CAs that are trusted to sign the nodes' certificates; null if no node uses HTTPS. Do not use a public CA, because it would sign a certificate for
/// anyone.
/// </param>
/// <param name="Certificate">The client certificate with its key; null if the nodes ask for none.</param>
/// <param name="Patience">The longest time to wait for an answer.</param>
public sealed record AdminClientSettings(AdminToken? Token, X509Certificate2Collection? Authorities, X509Certificate2? Certificate, TimeSpan Patience)
{
    /// <summary>Returns false for a node that must not learn the token.</summary>
    public Func<Uri, bool> GetsToken { get; init; } = _ => true;

    /// <summary>The name for which the nodes' certificates must be valid. Null for the host of each node's URL.</summary>
    public string? PeerName { get; init; }

    /// <summary>Carries the requests. Null for TCP.</summary>
    public HttpMessageHandler? Network { get; init; }
}
