using Microsoft.Net.Http.Headers;

namespace MailProxy.Http.SignIn;

/// <summary>
/// Finds requests that another website made the browser send (CSRF). The browser adds the user's cookie to such requests, so they could change something as if
/// the user had sent them.
/// </summary>
internal static class CrossSite
{
    /// <summary>Returns true if a page of another website made the browser send this request, and the request could change something.</summary>
    /// <param name="isAllowed">Takes the origin of another website, and returns true if the operator allows requests from that origin.</param>
    public static bool IsForged(HttpRequest request, Func<string, bool> isAllowed)
    {
        // Links from other websites are allowed, because they change nothing. A WebSocket also begins with GET, but can send commands.
        var isLink = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) || HttpMethods.IsOptions(request.Method);
        if (isLink && !request.Headers.ContainsKey(HeaderNames.Upgrade))
        {
            return false;
        }

        // All browsers send the header Origin with cross-site requests that could change something. A program that sends neither Origin nor Sec-Fetch-Site is
        // not a browser, so no website can make it send the user's cookie.
        string? origin = request.Headers.Origin;
        return request.Headers["Sec-Fetch-Site"].ToString() switch
        {
            "same-origin" or "none" => false,
            "" => origin is not null && !IsFromHere(origin, request.SentHost()) && !isAllowed(origin),
            _ => origin is null || !isAllowed(origin),
        };
    }

    // The schemes are not compared: a request that was HTTPS at a balancer may arrive here as HTTP.
    private static bool IsFromHere(string origin, HostString host) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var uri) && uri.Authority.Equals(host.Value, StringComparison.OrdinalIgnoreCase);
}
