namespace MailProxy.Directory.Providers.AuthHttp;

/// <summary>
/// All URLs of the authentication service. A request goes to the first URL that works. If a URL fails, it gets no requests for a while. A background task tests
/// whether a failed URL accepts connections again.
/// </summary>
internal sealed class AuthServices : IAsyncDisposable
{
    private readonly HttpMessageInvoker _client;
    private readonly ServiceUrls<AuthService> _services;
    private readonly HttpAuthOptions _options;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;

    public AuthServices(HttpAuthOptions options, ILogger logger, TimeProvider time)
    {
        (_options, _logger, _time) = (options, logger, time);
        _client = new HttpMessageInvoker(new Transport.Tls.AbsoluteNames(HandlerOf(options)));
        _services = new([.. options.Urls.Select(url => new AuthService(new Uri(url), _client, options, time))], ProbeAsync, time);
    }

    public string? Unreadiness => _services.Unreadiness;

    public string? Notice => _services.Notice;

    public Task StartAsync(CancellationToken cancellationToken) => _services.StartAsync(cancellationToken);

    /// <returns>The answer and the URL that gave it. If all URLs failed, the result is the last problem and its URL.</returns>
    public async Task<(HttpAnswer Answer, string Url)> AskAsync(
        string user, IReadOnlyList<KeyValuePair<string, string>> headers, CancellationToken cancellationToken)
    {
        (HttpAnswer Answer, string Url) last = default;
        foreach (var service in _services.Candidates())
        {
            var answer = await service.AskAsync(headers, cancellationToken);
            last = (answer, service.Name);
            if (answer is HttpAnswer.Unusable { IsOfServer: true } failed)
            {
                Fail(service, failed.Problem, failed.IsUnreachable ? null : user);
                continue;
            }

            if (answer is HttpAnswer.Unusable unusable)
            {
                HttpAuthLog.Unusable(_logger, service.Name, user, unusable.Problem);
            }
            else
            {
                Recover(service, hasAnswered: true);
            }

            break;
        }

        return last;
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _client.Dispose();
    }

    private void Fail(AuthService service, string problem, string? user)
    {
        if (service.Pause(problem, user) is { } pause)
        {
            HttpAuthLog.PutAside(_logger, service.Name, pause.TotalSeconds, problem);
        }
    }

    private void Recover(AuthService service, bool hasAnswered)
    {
        if (service.Restore(hasAnswered))
        {
            HttpAuthLog.Back(_logger, service.Name);
        }
    }

    // Connects to the URL, but sends no request, because a request would need a user's password.
    private async Task ProbeAsync(AuthService service, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(_options.Timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(new DnsEndPoint(service.Url.IdnHost, service.Url.Port), either.Token);
            Recover(service, hasAnswered: false);
        }
        catch (SocketException exception)
        {
            Fail(service, exception.Message, null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Fail(service, $"no connection within {_options.Timeout.TotalSeconds:0.###} s", null);
        }
    }

    private static SocketsHttpHandler HandlerOf(HttpAuthOptions options)
    {
        var handler = ServiceHttp.CreateHandler(options.Connections, options.Timeout, options.Authorities);
        if (options.ClientCertificate.Length > 0)
        {
            handler.SslOptions.ClientCertificateContext = options.LoadClientCertificate();
        }

        // A response can have up to 8 KB of headers. A short response body is read and discarded, so that the connection can be reused.
        handler.MaxResponseHeadersLength = 8;
        handler.MaxResponseDrainSize = 64 * 1024;
        handler.ResponseDrainTimeout = TimeSpan.FromSeconds(1);

        // Latin-1 turns each octet into one character, so that names and passwords in UTF-8 arrive unchanged.
        handler.RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        handler.ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        return handler;
    }
}
