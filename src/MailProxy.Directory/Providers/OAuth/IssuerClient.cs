namespace MailProxy.Directory.Providers.OAuth;

/// <summary>Sends HTTP requests to the issuer. The time and the size of an answer are limited.</summary>
internal sealed class IssuerClient : IDisposable
{
    // The maximum length of an answer in octets. An answer with a hundred keys and their certificates is shorter than this.
    private const int LongestAnswer = 512 * 1024;

    private readonly HttpMessageInvoker _client;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    public IssuerClient(OAuthOptions options, TimeProvider time)
    {
        (_timeout, _time) = (options.Timeout, time);
        var handler = ServiceHttp.CreateHandler(options.Introspection.Connections, options.Timeout, options.Authorities);
        handler.MaxResponseHeadersLength = 32;
        _client = new HttpMessageInvoker(new Transport.Tls.AbsoluteNames(handler));
    }

    /// <summary>Sends a request, and returns the body of the response.</summary>
    /// <exception cref="IssuerFaultException">The request failed, or the status of the response was not 200.</exception>
    public async Task<byte[]> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        (await SendAsync(request, HttpStatusCode.OK, cancellationToken)).Body;

    /// <param name="other">The only status besides 200 that is not an error.</param>
    public async Task<(HttpStatusCode Status, byte[] Body)> SendAsync(HttpRequestMessage request, HttpStatusCode other, CancellationToken cancellationToken)
    {
        var url = request.RequestUri!.GetLeftPart(UriPartial.Path);
        using var limit = new CancellationTokenSource(_timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var response = await _client.SendAsync(request, either.Token);
            if (response.StatusCode != HttpStatusCode.OK && response.StatusCode != other)
            {
                throw new IssuerFaultException($"{url}: it answered {(int)response.StatusCode}{Hint(response.StatusCode)}");
            }

            await using var body = await response.Content.ReadAsStreamAsync(either.Token);
            return (response.StatusCode, await ReadAsync(body, url, either.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IssuerFaultException($"{url}: no answer within {_timeout.TotalSeconds:0.###} s");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IssuerFaultException($"{url}: {HeaderText.Printable(exception.GetBaseException().Message, 200)}");
        }
        catch (ObjectDisposedException)
        {
            throw new IssuerFaultException("this node is shutting down");
        }
    }

    public async Task<byte[]> GetAsync(Uri url, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { { "Accept", "application/json" } } };
        return await SendAsync(request, cancellationToken);
    }

    public void Dispose() => _client.Dispose();

    private static string Hint(HttpStatusCode status) => (int)status switch
    {
        401 or 403 => "; does it know this client id and secret?",
        404 => "; is the URL right?",
        >= 300 and < 400 => "; redirects are not followed",
        _ => "",
    };

    private static async Task<byte[]> ReadAsync(Stream body, string url, CancellationToken cancellationToken)
    {
        using var read = new MemoryStream();
        var piece = new byte[8_192];
        for (int count; (count = await body.ReadAsync(piece, cancellationToken)) > 0;)
        {
            if (read.Length + count > LongestAnswer)
            {
                throw new IssuerFaultException($"{url}: its answer is longer than {LongestAnswer / 1024} KiB");
            }

            read.Write(piece, 0, count);
        }

        return read.ToArray();
    }
}
