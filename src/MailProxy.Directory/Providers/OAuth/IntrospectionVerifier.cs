using System.Net.Http.Headers;

namespace MailProxy.Directory.Providers.OAuth;

// RFC 7662 2:  POST url, Authorization: Basic client, token=...&token_type_hint=access_token
//              200 {"active":true,"exp":...,"scope":"...","username":"...", ...}  or  {"active":false}

/// <summary>
/// Verifies tokens by asking the issuer about each token. If an answer is unclear, the login fails with a temporary fault, because the token may be valid.
/// </summary>
internal sealed class IntrospectionVerifier : ITokenVerifier
{
    // If the issuer's answer has no expiry time, the token counts as valid for at most this long. The limit also applies while the issuer is down.
    private static readonly TimeSpan GoodWithoutEnd = TimeSpan.FromMinutes(5);

    // An invalid token, which is sent only to test whether the issuer answers.
    private const string Probe = "mailproxy-probe";

    private readonly OAuthOptions _options;
    private readonly TimeProvider _time;
    private readonly TokenRules _rules;
    private readonly IssuerClient _client;
    private readonly Admission _admission;
    private readonly ServerSet<IntrospectionUrl> _servers;

    public IntrospectionVerifier(OAuthOptions options, ILogger logger, TimeProvider time)
    {
        (_options, _time) = (options, time);
        _rules = new TokenRules(options, time);
        _client = new IssuerClient(options, time);
        _admission = new Admission(options.Introspection.Connections, options.Introspection.Waiting);
        _servers = new([.. options.Introspection.Urls.Select(url => new IntrospectionUrl(new Uri(url), ProbeAsync, logger, time))]);
    }

    public string? Unreadiness => _servers.Unreadiness;

    public string? Notice => _servers.Notice;

    public long Version => 0;

    public Task StartAsync(CancellationToken cancellationToken) => _servers.StartAsync(cancellationToken);

    public async Task<TokenVerdict> VerifyAsync(string token, AuthenticationRequest login, CancellationToken cancellationToken)
    {
        try
        {
            if (!await _admission.EnterAsync(cancellationToken))
            {
                return TokenVerdict.Unavailable($"{_options.Introspection.Waiting} logins are waiting for the issuer already");
            }
        }
        catch (ObjectDisposedException)
        {
            return TokenVerdict.Unavailable("this node is shutting down");
        }

        try
        {
            return await AskAllAsync(token, login, cancellationToken);
        }
        finally
        {
            _admission.Leave();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _servers.DisposeAsync();
        _client.Dispose();
    }

    private async Task<TokenVerdict> AskAllAsync(string token, AuthenticationRequest login, CancellationToken cancellationToken)
    {
        var last = "";
        foreach (var server in _servers.Due())
        {
            try
            {
                var claims = await AskAsync(server, token, login.Facts?.TraceParent, cancellationToken);
                login.Trace?.Invoke($"{server.Name}: active is {(claims.Flag("active") == true ? "true" : "false")}");
                return Judge(claims);
            }
            catch (IssuerFaultException fault)
            {
                login.Trace?.Invoke(fault.Message);
                last = fault.Message;
            }
        }

        return TokenVerdict.Unavailable(last);
    }

    private TokenVerdict Judge(TokenClaims claims)
    {
        if (claims.Flag("active") != true)
        {
            return TokenVerdict.Bad("the issuer says that it is not active");
        }

        var verdict = _rules.Judge(claims, mustEnd: false);
        return verdict.Outcome == AuthenticationOutcome.Authenticated ? verdict with { Until = verdict.Until ?? _time.GetUtcNow() + GoodWithoutEnd } : verdict;
    }

    private async Task<TokenClaims> AskAsync(IntrospectionUrl server, string token, string? traceParent, CancellationToken cancellationToken)
    {
        try
        {
            var claims = TokenInfo.IsMeantBy(server.Url)
                ? await DescribeAsync(server.Url, token, traceParent, cancellationToken)
                : await IntrospectAsync(server.Url, token, traceParent, cancellationToken);
            if (claims?.Flag("active") is null)
            {
                throw new IssuerFaultException(
                    $"{server.Name}: its answer is not an introspection response (RFC 7662 2.2, or Google's tokeninfo): no JSON object, or without \"active\" or \"aud\"");
            }

            server.Restore();
            return claims;
        }
        catch (IssuerFaultException fault)
        {
            server.PutAside(fault.Message, token == Probe ? null : token);
            throw;
        }
    }

    private async Task<TokenClaims?> IntrospectAsync(Uri url, string token, string? traceParent, CancellationToken cancellationToken)
    {
        using var request = Traced(RequestOf(url, token), traceParent);
        return TokenClaims.TryParse(await _client.SendAsync(request, cancellationToken));
    }

    private async Task<TokenClaims?> DescribeAsync(Uri url, string token, string? traceParent, CancellationToken cancellationToken)
    {
        using var request = Traced(TokenInfo.RequestOf(url, token), traceParent);
        var (status, body) = await _client.SendAsync(request, HttpStatusCode.BadRequest, cancellationToken);
        return TokenInfo.Read(status, body, _time.GetUtcNow());
    }

    private static HttpRequestMessage Traced(HttpRequestMessage request, string? traceParent)
    {
        if (traceParent is not null)
        {
            request.Headers.Add("traceparent", traceParent);
        }

        return request;
    }

    private HttpRequestMessage RequestOf(Uri url, string token)
    {
        string secret;
        try
        {
            // The secret is read again for each request, because the operator may change it while the node runs.
            secret = PasswordFile.Read(_options.Introspection.ClientSecretFile);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IssuerFaultException($"'{_options.Introspection.ClientSecretFile}' cannot be read: {exception.Message}");
        }

        // The client id and the secret are form-encoded before they are joined (RFC 6749 2.3.1).
        var basic = $"{Uri.EscapeDataString(_options.Introspection.ClientId)}:{Uri.EscapeDataString(secret)}";
        return new HttpRequestMessage(HttpMethod.Post, url)
        {
            Content = new FormUrlEncodedContent([new("token", token), new("token_type_hint", "access_token")]),
            Headers = { Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(basic))),
                Accept = { new("application/json") } },
        };
    }

    // Asks about a token that does not exist. A valid answer shows that the URL, the client id and the secret are right.
    private async Task ProbeAsync(IntrospectionUrl server, CancellationToken cancellationToken)
    {
        try
        {
            await AskAsync(server, Probe, null, cancellationToken);
        }
        catch (IssuerFaultException)
        {
            // AskAsync has already recorded the error and paused the URL.
        }
    }
}
