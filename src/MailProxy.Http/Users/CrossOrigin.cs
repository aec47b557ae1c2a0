using Microsoft.Net.Http.Headers;

namespace MailProxy.Http.Users;

/// <summary>
/// Lets web applications of other origins use the stores (CORS). Before a browser sends a request with credentials, it sends a preflight request (OPTIONS). The
/// preflight has no credentials, so the proxy cannot find the user's store, and answers the preflight itself.
/// </summary>
internal sealed class CrossOrigin(IReadOnlyCollection<string> origins)
{
    // The number of seconds for which browsers may cache a preflight response. This is the maximum that Chromium accepts.
    private const string MaxAge = "7200";

    private readonly HashSet<string> _origins = new(origins, StringComparer.OrdinalIgnoreCase);

    /// <summary>True if the text is a scheme and a host, as browsers send them in the header Origin.</summary>
    public static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" && text == uri.GetLeftPart(UriPartial.Authority);

    /// <summary>Returns true if this origin is listed in <c>Http:Origins</c>.</summary>
    public bool Allows(string origin) => _origins.Contains(origin);

    /// <summary>
    /// Handles CORS for a request. If the request's origin is allowed, its response will get the CORS headers. A preflight (OPTIONS) from an allowed origin is
    /// answered here, and the result is true. For every other request, the result is false.
    /// </summary>
    public bool Answer(HttpContext context)
    {
        var (request, headers) = (context.Request, context.Request.Headers);
        if (headers.Origin is not [{ } origin] || !(_origins.Contains(origin) || _origins.Contains("*")))
        {
            return false;
        }

        context.Response.OnStarting(() =>
        {
            Allow(context.Response.Headers, origin);
            return Task.CompletedTask;
        });
        if (!HttpMethods.IsOptions(request.Method) || headers.AccessControlRequestMethod.Count == 0)
        {
            return false;
        }

        var answer = context.Response.Headers;
        answer.AccessControlAllowMethods = headers.AccessControlRequestMethod;
        answer.AccessControlAllowHeaders = headers.AccessControlRequestHeaders;
        answer.AccessControlMaxAge = MaxAge;
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return true;
    }

    // If the store has sent CORS headers itself, they stay unchanged.
    private void Allow(IHeaderDictionary headers, string origin)
    {
        if (headers.AccessControlAllowOrigin.Count == 0)
        {
            headers.AccessControlAllowOrigin = origin;
            headers.AccessControlExposeHeaders = "*";
            headers.Append(HeaderNames.Vary, HeaderNames.Origin);
            if (Allows(origin))
            {
                headers.AccessControlAllowCredentials = "true";
            }
        }
    }
}
