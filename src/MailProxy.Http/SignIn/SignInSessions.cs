using MailProxy.Directory.Redis;
using MailProxy.Http.Users;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Http.SignIn;

/// <summary>Recognises browsers whose user has signed in on the proxy's sign-in page.</summary>
/// <param name="signOuts">Tells all proxies that a user has signed out; null if there is no Redis. Without Redis, signing out only deletes the browser's
/// cookie.</param>
internal sealed class SignInSessions(SignInCookies cookies, CrossOrigin origins, RedisSignOuts? signOuts, TimeProvider time)
{
    // The maximum length of the path that the user wanted to open. This path becomes part of the sign-in page's URL, and Kestrel accepts at most 8 kB for the
    // first line of a request.
    private const int LongestTarget = 4_000;

    /// <summary>Signs a user in at this browser.</summary>
    public void Begin(HttpContext context, SignInCredentials credentials, DateTimeOffset end)
    {
        // The web application's cookies may belong to another user, so they are deleted. They are kept only if the same user was signed in at this browser.
        if (cookies.Read(context.Request.Cookies[SignInCookies.Name])?.Credentials.User != credentials.User)
        {
            DeleteCookies(context);
        }

        context.Response.Cookies.Append(SignInCookies.Name, cookies.Write(credentials, end), Attributes);
    }

    /// <summary>Signs the user out.</summary>
    public async Task EndAsync(HttpContext context)
    {
        if (signOuts is not null && cookies.Read(context.Request.Cookies[SignInCookies.Name]) is { } session && session.End > time.GetUtcNow())
        {
            await signOuts.AddAsync(session.Id, session.End - time.GetUtcNow());
        }

        // DeleteCookies can delete only the cookies that the browser has sent, which are those for this path. Clear-Site-Data also deletes the cookies that the
        // application has set for other paths.
        context.Response.Headers["Clear-Site-Data"] = "\"cookies\"";
        DeleteCookies(context);
    }

    /// <summary>Makes the browser drop a cookie whose credentials were refused, so that it does not try them again.</summary>
    public static void Drop(HttpContext context) => context.Response.Cookies.Delete(SignInCookies.Name, Attributes);

    /// <summary>Returns the credentials of the user who signed in at this browser, or null if nobody did.</summary>
    public async ValueTask<SignInCredentials?> FindAsync(HttpContext context) =>
        cookies.Read(context.Request.Cookies[SignInCookies.Name]) is { } session && session.End > time.GetUtcNow()
            && (signOuts is null || !await signOuts.ContainsAsync(session.Id)) ? session.Credentials : null;

    /// <summary>Returns true if another website made the browser send this request.</summary>
    public bool IsForged(HttpRequest request) => CrossSite.IsForged(request, origins.Allows);

    /// <summary>
    /// Redirects a browser to the sign-in page. Requests from a page's scripts get 401 instead. This 401 has no Basic challenge, because a challenge would open
    /// the browser's password dialog. Returns false if the client is not a browser. The caller must then send the usual authentication challenge.
    /// </summary>
    public static bool TrySendToPage(HttpContext context)
    {
        var (request, headers) = (context.Request, context.Request.Headers);
        var isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        if (isRead && headers["Sec-Fetch-Mode"].ToString() is "" or "navigate" && headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase))
        {
            var target = Uri.EscapeDataString(context.Features.Get<IHttpRequestFeature>()!.RawTarget);
            SendTo(context, $"{SignInMiddleware.SignInPath}{(target.Length > LongestTarget ? "" : $"?to={target}")}");
            return true;
        }

        // The user has sent a form of the application, but is signed out. The sign-in page tells the user to sign in, go back in the browser and send the form
        // again.
        if (headers["Sec-Fetch-Mode"] == "navigate")
        {
            SendTo(context, $"{SignInMiddleware.SignInPath}?{SignInMiddleware.LateForm}");
            return true;
        }

        if (headers["Sec-Fetch-Site"].ToString() is "" or "none" && headers.XRequestedWith.Count == 0)
        {
            return false;
        }

        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        context.Response.Headers.WWWAuthenticate = $"Cookie form-action=\"{SignInMiddleware.SignInPath}\", cookie-name=\"{SignInCookies.Name}\"";
        return true;
    }

    private static CookieOptions Attributes => new() { Path = "/", Secure = true, HttpOnly = true, SameSite = SameSiteMode.Lax };

    private static void SendTo(HttpContext context, string address)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.Location = address;
    }

    private static void DeleteCookies(HttpContext context)
    {
        foreach (var name in context.Request.Cookies.Keys)
        {
            context.Response.Cookies.Delete(name, Attributes);
        }
    }
}
