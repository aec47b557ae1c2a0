using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace MailProxy.Certificates.Acme;

/// <summary>Sends the signed requests of one account to an ACME server (RFC 8555 6). Errors are <see cref="AcmeException"/>s.</summary>
/// <param name="account">The account's key, on the curve P-256; null for requests that need no signature.</param>
internal sealed class AcmeClient(AcmeOptions options, ECDsa? account = null) : IDisposable
{
    // The maximum number of attempts for a request. A server may reject any nonce, and then sends a new nonce for the retry (RFC 8555 6.5).
    private const int NonceAttempts = 10;

    private const int LargestAnswer = 1024 * 1024;

    private readonly HttpClient _http = new(new AbsoluteNames(
        new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = TlsOf(options), ConnectCallback = Dialer.ConnectHttpAsync }))
    {
        Timeout = TimeSpan.FromSeconds(30),
        MaxResponseContentBufferSize = LargestAnswer,
        DefaultRequestHeaders = { UserAgent = { new ProductInfoHeaderValue("MailProxy", null) } },
    };

    private JsonNode _directory = null!;
    private string? _nonce;
    private string? _accountUrl;

    /// <summary>The account key's thumbprint (RFC 7638), which is part of the answer to each challenge.</summary>
    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(PublicKey().ToJsonString())));

    /// <summary>The URL of the CA's renewal information (RFC 9773 3); null if the CA has none.</summary>
    public string? RenewalInfoUrl => _directory["renewalInfo"]?.ToString();

    private ECDsa Account => account ?? throw new InvalidOperationException("A signed request needs an account.");

    public async Task ReadDirectoryAsync(CancellationToken stop) => _directory = (await GetAsync(options.Server, stop)).Require().Json;

    public Task<AcmeAnswer> GetAsync(string url, CancellationToken stop) => SendAsync(new HttpRequestMessage(HttpMethod.Get, url), stop);

    /// <summary>Creates the account, or finds it if the server knows its key.</summary>
    public async Task SignInAsync(CancellationToken stop)
    {
        await ReadDirectoryAsync(stop);
        var contacts = options.Email.Length == 0 ? [] : new JsonArray($"mailto:{options.Email}");
        var request = new JsonObject { ["termsOfServiceAgreed"] = true, ["contact"] = contacts };
        if (options.ExternalAccount.Length > 0 || _directory["meta"]?["externalAccountRequired"]?.GetValueKind() == JsonValueKind.True)
        {
            // Some CAs accept an external account's key only once, or only for some days. So it is sent only if the account does not exist yet.
            if ((_accountUrl = await FindAccountAsync(stop)) is not null)
            {
                return;
            }

            request["externalAccountBinding"] = Binding();
        }

        _accountUrl = (await PostAsync(UrlOf("newAccount"), request, stop)).Location;
    }

    /// <param name="name">An entry of the server's directory, such as <c>newOrder</c>.</param>
    public string UrlOf(string name) => AcmeAnswer.Text(_directory, name);

    /// <param name="payload">The JSON body; null for a POST-as-GET request, which only reads the resource (RFC 8555 6.3).</param>
    public async Task<AcmeAnswer> PostAsync(string url, JsonObject? payload, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (_nonce is null)
            {
                (await SendAsync(new HttpRequestMessage(HttpMethod.Head, UrlOf("newNonce")), stop)).Require();
            }

            var content = new StringContent(Sign(url, payload), new MediaTypeHeaderValue("application/jose+json"));
            var answer = await SendAsync(new HttpRequestMessage(HttpMethod.Post, url) { Content = content }, stop);
            if (answer.IsSuccess || !answer.Body.Contains("urn:ietf:params:acme:error:badNonce", StringComparison.Ordinal) || attempt == NonceAttempts)
            {
                return answer.Require();
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private static SslClientAuthenticationOptions TlsOf(AcmeOptions options)
    {
        var policy = options.Authorities.Length == 0
            ? null
            : new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy?.CustomTrustStore.AddRange(PemFiles.LoadCertificates(options.Authorities));
        return new SslClientAuthenticationOptions { CertificateChainPolicy = policy };
    }

    private static string Encode(JsonNode? json) => json is null ? "" : Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));

    private async Task<string?> FindAccountAsync(CancellationToken stop)
    {
        try
        {
            return (await PostAsync(UrlOf("newAccount"), new JsonObject { ["onlyReturnExisting"] = true }, stop)).Location;
        }
        catch (AcmeException exception) when (exception.Status is >= HttpStatusCode.BadRequest and < HttpStatusCode.TooManyRequests)
        {
            // The error should be accountDoesNotExist (RFC 8555 7.3.1). If it is another one, creating the account meets it again.
            return null;
        }
    }

    // The account's public key, signed with the key of the operator's account at the CA (RFC 8555 7.3.4).
    private JsonObject Binding()
    {
        var (key, problem) = options.ExternalAccount.Length > 0
            ? ExternalAccount.ReadKey(options.ExternalAccountKeyFile)
            : (null, "the CA needs an external account. Get its key ID and HMAC key from the CA, and set Acme:ExternalAccount and Acme:ExternalAccountKeyFile.");
        var (head, body) = (Encode(new JsonObject { ["alg"] = "HS256", ["kid"] = options.ExternalAccount, ["url"] = UrlOf("newAccount") }), Encode(PublicKey()));
        var signature = HMACSHA256.HashData(key ?? throw new AcmeException(problem!), Encoding.ASCII.GetBytes($"{head}.{body}"));
        return new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = Base64Url.EncodeToString(signature) };
    }

    // The key's thumbprint is a hash of this JSON, so the order of the properties must not change.
    private JsonObject PublicKey()
    {
        var point = Account.ExportParameters(includePrivateParameters: false).Q;
        return new JsonObject { ["crv"] = "P-256", ["kty"] = "EC", ["x"] = Base64Url.EncodeToString(point.X), ["y"] = Base64Url.EncodeToString(point.Y) };
    }

    private string Sign(string url, JsonObject? payload)
    {
        var header = new JsonObject { ["alg"] = "ES256", ["nonce"] = _nonce, ["url"] = url, [_accountUrl is null ? "jwk" : "kid"] = _accountUrl ?? (JsonNode)PublicKey() };
        var (head, body) = (Encode(header), Encode(payload));
        var signature = Account.SignData(Encoding.ASCII.GetBytes($"{head}.{body}"), HashAlgorithmName.SHA256);
        return new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = Base64Url.EncodeToString(signature) }.ToJsonString();
    }

    private async Task<AcmeAnswer> SendAsync(HttpRequestMessage request, CancellationToken stop)
    {
        using (request)
        {
            try
            {
                using var response = await _http.SendAsync(request, stop);
                _nonce = response.Headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.First() : null;
                var wait = response.Headers.RetryAfter is { } after ? after.Delta ?? after.Date - response.Headers.Date : null;
                return new AcmeAnswer(response.StatusCode, await response.Content.ReadAsStringAsync(stop), response.Headers.Location?.OriginalString, wait);
            }
            catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException && !stop.IsCancellationRequested)
            {
                throw new AcmeException($"{request.RequestUri?.Host} does not answer: {exception.GetBaseException().Message}");
            }
        }
    }
}
