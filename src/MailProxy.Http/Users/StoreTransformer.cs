using System.Collections.Frozen;
using MailProxy.Http.SignIn;
using Microsoft.Net.Http.Headers;
using Yarp.ReverseProxy.Forwarder;

namespace MailProxy.Http.Users;

/// <summary>
/// Passes a request on as the client wrote it, with one exception: the headers that identify the user and the client. The proxy removes these headers and adds
/// its own. A store trusts the added headers only if the proxy proves its identity. The proof is a verified client certificate, or a token that the proxy has
/// signed for this user.
/// </summary>
/// <param name="user">
/// The user's name in the directory. Null if the store has to check the password: a web application might believe the name instead.
/// </param>
/// <param name="target">The request's path and query, not decoded.</param>
internal sealed class StoreTransformer(HttpOptions options, string? user, StoreTokenAnswer login, string target) : HttpTransformer
{
    /// <summary>The header with the user's name in the directory, in UTF-8.</summary>
    public const string UserHeader = "X-MailProxy-User";

    // For bodies of at least this many octets, the proxy sends "Expect: 100-continue" first. Smaller bodies usually fit into the buffers of the TCP connection.
    private const int LargeBody = 256 * 1024;

    private static readonly FrozenSet<string> Names =
        FrozenSet.Create(StringComparer.OrdinalIgnoreCase, "forwarded", "remote-user", "x-remote-user", "x-real-ip");

    private static readonly string[] Prefixes = ["x-mailproxy-", "x-forwarded-", "x-original-"];

    /// <summary>If the store refused the proxy's own credentials with 401, this is the store's WWW-Authenticate header. Otherwise null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Why the store sent no body after its headers, or null. YARP takes that for the client's abort.</summary>
    public string? BodyProblem { get; private set; }

    /// <summary>The server that gets the request.</summary>
    public StoreWebServer? Server { get; set; }

    /// <summary>Opens the connection to that server, if none is free.</summary>
    public ConnectionAttempt? Attempt { get; set; }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        var (request, headers) = (httpContext.Request, proxyRequest.Headers);
        RemoveOurs(headers);
        proxyRequest.Options.Set(ConnectionAttempt.Key, Attempt!);

        proxyRequest.RequestUri = TargetOf(request, destinationPrefix);
        var host = request.SentHost();
        headers.Host = host.HasValue ? host.Value : null;
        var client = httpContext.Connection.RemoteIpAddress;
        headers.TryAddWithoutValidation("X-Forwarded-For", (client?.IsIPv4MappedToIPv6 == true ? client.MapToIPv4() : client)?.ToString());
        headers.TryAddWithoutValidation("X-Forwarded-Proto", request.Scheme);
        headers.TryAddWithoutValidation("X-Forwarded-Host", host.Value);
        headers.TryAddWithoutValidation("X-Forwarded-Port", host.Port?.ToString(CultureInfo.InvariantCulture) ?? (request.IsHttps ? "443" : "80"));

        if (user is not null)
        {
            AddUser(headers, user);
        }

        if (options.SignIn.IsOn && headers.TryGetValues(HeaderNames.Cookie, out var cookies))
        {
            RemoveOwnCookie(headers, string.Join("; ", cookies));
        }

        // A store may refuse a large body without reading it all. HttpClient sees such a refusal only if it has sent "Expect: 100-continue" and waited (RFC
        // 9110 10.1.1). Small bodies are sent without this header, because some stores ignore it, and the proxy would wait in vain.
        var isLarge = proxyRequest.Content is not null && !(request.ContentLength < LargeBody);
        if (isLarge || request.Headers.Expect.Count > 0)
        {
            headers.ExpectContinue = isLarge ? true : null;
        }

        if (!login.IsClients)
        {
            headers.Remove(HeaderNames.Authorization);
        }

        if (login.Token is { } token)
        {
            headers.Authorization = new AuthenticationHeaderValue("Bearer", Encoding.ASCII.GetString(token.Octets.Span));
        }
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is not null)
        {
            Server?.Note(proxyResponse);
        }

        if (proxyResponse is { StatusCode: HttpStatusCode.Unauthorized } refused && !login.IsClients)
        {
            // The store refused the proxy's credentials, not the user's. The client must not get the store's 401, which would look like a wrong password.
            Refusal = refused.Headers.WwwAuthenticate.ToString();
            return false;
        }

        var isPassedOn = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        var response = httpContext.Response;
        if (response.Headers.Location is [{ } location])
        {
            StayAtProxy(httpContext, location);
        }

        // Some servers send Content-Length with status 204. RFC 9110 8.6 forbids this, so Kestrel would refuse to send such a response.
        if (response.StatusCode == StatusCodes.Status204NoContent)
        {
            response.ContentLength = null;
        }

        // YARP itself sends the headers of an upgrade.
        if (isPassedOn && proxyResponse is not null && proxyResponse.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            await AwaitBodyAsync(proxyResponse.Content, response, cancellationToken);
        }

        return isPassedOn;
    }

    private void AddUser(HttpRequestHeaders headers, string user)
    {
        // Headers are written as Latin-1, one octet per character. To send the name in UTF-8, each of its UTF-8 octets is turned into one character.
        var name = Ascii.IsValid(user) ? user : Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(user));
        headers.TryAddWithoutValidation(UserHeader, name);
        if (options.UserHeader.Length > 0)
        {
            headers.TryAddWithoutValidation(options.UserHeader, name);
        }
    }

    // The body of an event stream, a long poll or a slow download may begin much later than its headers, which the client then gets
    // first. A body that has come with the headers shares their packet.
    private async ValueTask AwaitBodyAsync(HttpContent content, HttpResponse response, CancellationToken cancellationToken)
    {
        var body = await content.ReadAsStreamAsync(cancellationToken);
        try
        {
            var firstOctets = body.ReadAsync(Memory<byte>.Empty, cancellationToken);
            if (!firstOctets.IsCompleted)
            {
                await response.Body.FlushAsync(CancellationToken.None);
            }

            _ = await firstOctets;
        }
        catch (Exception exception) when (response.HasStarted)
        {
            BodyProblem = cancellationToken.IsCancellationRequested ? null : exception.Message;

            // For an exception from here, YARP would try to send 502 after the headers.
            response.HttpContext.Abort();
        }
    }

    // Many web applications do not know the scheme and the port that the client uses, and redirect to their own.
    private void StayAtProxy(HttpContext context, string location)
    {
        var (request, host) = (context.Request, context.Request.SentHost());
        if (!host.HasValue || !Uri.TryCreate(location, UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https") || url.UserInfo.Length > 0 || !location.StartsWith($"{url.Scheme}://", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        var isClientsHost = url.Host.Equals(host.Host, StringComparison.OrdinalIgnoreCase);
        var isStores = Server?.Url is { } own && url.Port == own.Port && (isClientsHost || url.Host == own.Host);
        var isClear = request.IsHttps && url.Scheme == "http" && isClientsHost && (host.Port is { } port ? url.Port == port : url.Port is 80 or 443);

        // A redirect from HTTP to HTTPS is meant as it is.
        if (isClear || (isStores && (request.IsHttps || url.Scheme == "http")))
        {
            var path = location.IndexOfAny(['/', '?', '#'], url.Scheme.Length + "://".Length);
            context.Response.Headers.Location = $"{request.Scheme}://{host.Value}{(path < 0 ? "" : location[path..])}";
        }
    }

    // Removes the cookie of the sign-in page. If the store got this cookie, it could send requests to the proxies in the user's name.
    private static void RemoveOwnCookie(HttpRequestHeaders headers, string cookies)
    {
        headers.Remove(HeaderNames.Cookie);
        var others = cookies.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(cookie => !cookie.StartsWith(SignInCookies.Name + "=", StringComparison.Ordinal)).ToList();
        if (others.Count > 0)
        {
            headers.TryAddWithoutValidation(HeaderNames.Cookie, string.Join("; ", others));
        }
    }

    private void RemoveOurs(HttpRequestHeaders headers)
    {
        List<string>? found = null;

        // Only the names are needed. NonValidated skips parsing the values. Parsing would take longer than the rest of this method.
        foreach (var header in headers.NonValidated)
        {
            if (IsOurs(header.Key))
            {
                (found ??= []).Add(header.Key);
            }
        }

        found?.ForEach(name => headers.Remove(name));
    }

    // Returns true for headers that only the proxy may set. An underscore in the name counts as '-', because some servers treat the two alike.
    private bool IsOurs(string name)
    {
        var written = name.Contains('_', StringComparison.Ordinal) ? name.Replace('_', '-') : name;
        foreach (var prefix in Prefixes)
        {
            if (written.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return Names.Contains(written)
            || (options.UserHeader.Length > 0 && written.Equals(options.UserHeader, StringComparison.OrdinalIgnoreCase));
    }

    // Uses the path exactly as the client wrote it. The property Request.Path is decoded. If it were encoded again, the store would get %252F instead of %2F.
    private Uri TargetOf(HttpRequest request, string destination) => target.StartsWith('/')
        ? new Uri(string.Concat(destination, target.AsSpan(1)), new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true })
        : RequestUtilities.MakeDestinationAddress(destination, request.Path, request.QueryString);
}
