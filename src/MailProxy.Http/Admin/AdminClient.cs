using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MailProxy.Http.Admin;

/// <summary>
/// Client of the nodes' admin API. The nodes' addresses come from Consul, where an attacker could register a false address. Therefore the client sends the
/// token only to this machine, or over TLS with a verified certificate.
/// </summary>
public sealed class AdminClient : IDisposable
{
    private readonly HttpClient _http;
    private readonly AdminClientSettings _settings;

    public AdminClient(AdminClientSettings settings)
    {
        _settings = settings;
        var handler = new SocketsHttpHandler
        {
            UseCookies = false,
            AllowAutoRedirect = false,
            UseProxy = false,
            ConnectTimeout = settings.Patience,
            SslOptions = ClientTls.Options(settings.Authorities, settings.Certificate),
        };
        _http = new HttpClient(handler) { Timeout = settings.Patience };
    }

    public Task<AdminAnswer<AdminNode>> NodeAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, "/v1/node", AdminJson.Default.AdminNode, cancellationToken);

    public Task<AdminAnswer<AdminSessionPage>> SessionsAsync(
        Uri node, string? user, string? after, int limit, AdminSessionFilter? filter, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, string.Create(CultureInfo.InvariantCulture, $"/v1/sessions?limit={limit}{Parameter("user", user)}{Parameter("after", after)}")
            + Parameter("store", filter?.Store) + Parameter("client", filter?.Client) + Parameter("protocol", filter?.Protocol),
            AdminJson.Default.AdminSessionPage, cancellationToken);

    /// <summary>Ends all sessions of a user, or one session by its id.</summary>
    public Task<AdminAnswer<AdminKicked>> KickAsync(Uri node, string? user, string? id, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, $"/v1/sessions/kick?{Parameter("user", user)}{Parameter("id", id)}", AdminJson.Default.AdminKicked, cancellationToken);

    public Task<AdminAnswer<AdminUnblocked>> UnblockAsync(Uri node, string? user, string? client, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, $"/v1/unblock?{Parameter("user", user)}{Parameter("client", client)}", AdminJson.Default.AdminUnblocked,
            cancellationToken);

    public Task<AdminAnswer<AdminFlushed>> FlushAsync(Uri node, string user, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, $"/v1/flush?{Parameter("user", user)}", AdminJson.Default.AdminFlushed, cancellationToken);

    public Task<AdminAnswer<AdminUser>> UserAsync(Uri node, string name, string? protocol, string? client, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, $"/v1/user?{Parameter("name", name)}{Parameter("protocol", protocol)}{Parameter("client", client)}",
            AdminJson.Default.AdminUser, cancellationToken);

    public Task<AdminAnswer<AdminCluster>> ClusterAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, "/v1/cluster", AdminJson.Default.AdminCluster, cancellationToken);

    public Task<AdminAnswer<AdminNode>> DrainAsync(Uri node, int? seconds, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, $"/v1/drain?{Parameter("deadline", seconds?.ToString(CultureInfo.InvariantCulture))}", AdminJson.Default.AdminNode,
            cancellationToken);

    public Task<AdminAnswer<AdminNode>> UndrainAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, "/v1/undrain", AdminJson.Default.AdminNode, cancellationToken);

    public Task<AdminAnswer<AdminReload>> ReloadAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, "/v1/reload", AdminJson.Default.AdminReload, cancellationToken);

    public Task<AdminAnswer<AdminCertificates>> CertificatesAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, "/v1/certificates", AdminJson.Default.AdminCertificates, cancellationToken);

    public Task<AdminAnswer<AdminCertificates>> RenewAsync(Uri node, AdminRenewal request, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, node, $"/v1/certificates/renew?{Parameter("serial", request.Serial)}{Parameter("key", request.KeyHash)}",
            AdminJson.Default.AdminCertificates, cancellationToken);

    public Task<AdminAnswer<AdminLogins>> LoginsAsync(Uri node, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, node, "/v1/logins", AdminJson.Default.AdminLogins, cancellationToken);

    /// <summary>
    /// Asks a node to trace the logins of a user, or the logins from an IP address. Calls <paramref name="tell"/> for each line of the trace. Returns null if
    /// the node ended the trace normally, and otherwise the reason for the failure.
    /// </summary>
    public async Task<string?> TraceAsync(
        Uri node, string? user, string? client, int seconds, Action<AdminTraceLine> tell, CancellationToken cancellationToken)
    {
        if (Refusal(node) is { } refusal)
        {
            return refusal;
        }

        try
        {
            var path = string.Create(CultureInfo.InvariantCulture, $"/v1/trace?seconds={seconds}{Parameter("user", user)}{Parameter("client", client)}");
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node, path));
            request.Headers.Authorization = _settings.Token is null ? null : new AuthenticationHeaderValue("Bearer", _settings.Token.Reveal());
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                return Explain(node, response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken));
            }

            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            var lines = JsonSerializer.DeserializeAsyncEnumerable(body, AdminJson.Default.AdminTraceLine, topLevelValues: true, cancellationToken);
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

    /// <summary>Runs an operator's command at a node, and writes its output. Returns the command's exit code.</summary>
    /// <param name="failure">The exit code if the node does not run the command.</param>
    public async Task<int> RunAsync(Uri node, AdminCommand command, TextWriter output, TextWriter errors, int failure, CancellationToken cancellationToken)
    {
        if (Refusal(node) is { } refusal)
        {
            await errors.WriteLineAsync(refusal);
            return failure;
        }

        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node, "/api/v1/commands"))
            {
                Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(command, AdminJson.Default.AdminCommand))
                {
                    Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
                },
            };
            request.Headers.Authorization = _settings.Token is null ? null : new AuthenticationHeaderValue("Bearer", _settings.Token.Reveal());
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            if (response.IsSuccessStatusCode)
            {
                return await CopyAsync(body, output, errors, cancellationToken) ?? throw new HttpRequestException("the connection ended before the command did");
            }

            var problem = response.Content.Headers.ContentType?.MediaType == AdminProblem.ContentType
                ? (await JsonSerializer.DeserializeAsync(body, AdminJson.Default.AdminProblem, cancellationToken))?.Detail : null;
            await errors.WriteLineAsync(problem ?? $"{node.Authority} answered {(int)response.StatusCode}: is that the admin API of a proxy?");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            await errors.WriteLineAsync(
                exception is OperationCanceledException ? $"{node.Authority} did not answer within {_settings.Patience.TotalSeconds:0} s"
                    : $"{node.Authority}: {Explain(exception)}");
        }

        return failure;
    }

    public void Dispose() => _http.Dispose();

    // Copies a command's output from the response, and returns the exit code. Returns null if the response ended without an exit code.
    private static async Task<int?> CopyAsync(Stream body, TextWriter output, TextWriter errors, CancellationToken cancellationToken)
    {
        await foreach (var item in SseParser.Create(body).EnumerateAsync(cancellationToken))
        {
            if (item.EventType == AdminCommandEvents.Exit)
            {
                return int.Parse(item.Data, CultureInfo.InvariantCulture);
            }

            await (item.EventType == AdminCommandEvents.Out ? output : errors).WriteAsync(JsonSerializer.Deserialize(item.Data, AdminJson.Default.String));
        }

        return null;
    }

    /// <summary>Returns <c>&amp;name=value</c>, or nothing for a value that is null.</summary>
    public static string Parameter(string name, string? value) => value is null ? "" : $"&{name}={Uri.EscapeDataString(value)}";

    /// <summary>Sends any request, and reads its JSON.</summary>
    public async Task<AdminAnswer<T>> SendAsync<T>(
        HttpMethod method, Uri node, string path, JsonTypeInfo<T> type, CancellationToken cancellationToken, byte[]? json = null)
        where T : class
    {
        if (Refusal(node) is { } refusal)
        {
            return new AdminAnswer<T>(null, refusal);
        }

        try
        {
            using var request = new HttpRequestMessage(method, new Uri(node, path));
            request.Content = json is null ? null : new ByteArrayContent(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
            request.Headers.Authorization = _settings.Token is null ? null : new AuthenticationHeaderValue("Bearer", _settings.Token.Reveal());
            using var response = await _http.SendAsync(request, cancellationToken);
            var octets = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return response.IsSuccessStatusCode
                ? new AdminAnswer<T>(JsonSerializer.Deserialize(octets, type), null)
                : new AdminAnswer<T>(null, Explain(node, response.StatusCode, octets));
        }
        catch (JsonException)
        {
            return new AdminAnswer<T>(null, $"{node.Authority} answered, but it is not an admin API");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new AdminAnswer<T>(null, $"{node.Authority} did not answer within {_settings.Patience.TotalSeconds:0} s");
        }
        catch (HttpRequestException exception)
        {
            return new AdminAnswer<T>(null, $"{node.Authority}: {Explain(exception)}");
        }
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
    where T : class;

/// <param name="Token">The token to send; null if the nodes need none.</param>
/// <param name="Authorities">
/// The CAs that are trusted to sign the nodes' certificates; null if no node uses HTTPS. Do not use a public CA, because it would sign a certificate for
/// anyone.
/// </param>
/// <param name="Certificate">The client certificate with its key; null if the nodes ask for none.</param>
/// <param name="Patience">The longest time to wait for an answer.</param>
public sealed record AdminClientSettings(AdminToken? Token, X509Certificate2Collection? Authorities, X509Certificate2? Certificate, TimeSpan Patience);
