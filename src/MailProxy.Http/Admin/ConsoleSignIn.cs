using System.Buffers.Text;
using System.Security.Claims;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Http.Admin;

/// <summary>
/// Signs people in to the web console. A browser cannot send the admin token with each request, so it gets a cookie instead. The cookie is signed with the
/// token, so proxies can verify the cookie without storing it. Changing the token signs everybody out.
/// </summary>
/// <param name="token">Returns the token for read-write access; null if clients authenticate with TLS certificates instead.</param>
/// <param name="readToken">Returns the read-only token; null if there is none.</param>
public sealed class ConsoleSignIn(Func<AdminToken?> token, Func<AdminToken?> readToken, TimeProvider time)
{
    public const string Page = "/console/sign-in";

    // The form is posted to its own path. At the path of the sign-in page, the request would match both the form's endpoint and the page's endpoint.
    private const string Form = Page + "/form";
    private const string Root = "/console";
    private const string CookieName = "mailproxy-console";
    private const string CookieClaim = "cookie";
    private const string AddressClaim = "address";
    private const int MostNameLetters = 64;

    // A sign-in lasts for one working day.
    private static readonly TimeSpan Lasts = TimeSpan.FromHours(12);

    /// <summary>Returns the current role of a person who has a console page open, or null if the person's sign-in is no longer valid.</summary>
    public AdminRole? RoleOf(ClaimsPrincipal person) =>
        person.FindFirst(CookieClaim) is { } cookie ? Read(cookie.Value)?.Role
        : Enum.TryParse<AdminRole>(person.FindFirst(ClaimTypes.Role)?.Value, out var role) ? role : null;

    /// <summary>True if the person has signed in with a token.</summary>
    public static bool IsSignedIn(ClaimsPrincipal person) => person.HasClaim(claim => claim.Type == CookieClaim);

    /// <summary>The address of the person's browser.</summary>
    public static IPAddress? AddressOf(ClaimsPrincipal person) => IPAddress.TryParse(person.FindFirst(AddressClaim)?.Value, out var address) ? address : null;

    internal static bool IsConsole(HttpContext context) =>
        context.Request.Path == "/" || context.Request.Path.StartsWithSegments(Root, StringComparison.Ordinal)
        || context.Request.Path.StartsWithSegments("/_blazor", StringComparison.Ordinal);

    /// <summary>True for requests that need no sign-in: the sign-in page and the console's assets.</summary>
    internal static bool IsPublic(HttpContext context) =>
        context.Request.Path.StartsWithSegments(Page, StringComparison.Ordinal)
        || context.Request.Path.StartsWithSegments(Root + "/assets", StringComparison.Ordinal);

    internal static string PageFor(HttpContext context) => $"{Page}?to={Uri.EscapeDataString(context.Request.Path + context.Request.QueryString)}";

    /// <summary>Returns the person who has signed in with this browser. Returns null if nobody has, or if the sign-in has ended.</summary>
    internal ClaimsPrincipal? PersonOf(HttpContext context) =>
        context.Request.Cookies[CookieName] is { } cookie && Read(cookie) is var (role, name) ? Person(context, role, name, cookie) : null;

    /// <summary>Creates the principal for a request that needs no sign-in cookie. The name comes from the client certificate, if there is one.</summary>
    internal static ClaimsPrincipal PersonWithoutCookie(HttpContext context, AdminRole role) =>
        Person(context, role, context.Connection.ClientCertificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? "someone", cookie: null);

    private static ClaimsPrincipal Person(HttpContext context, AdminRole role, string name, string? cookie)
    {
        List<Claim> claims =
            [new(ClaimTypes.Name, name), new(ClaimTypes.Role, role.ToString()), new(AddressClaim, context.Connection.RemoteIpAddress?.ToString() ?? "")];
        if (cookie is not null)
        {
            claims.Add(new Claim(CookieClaim, cookie));
        }

        return new ClaimsPrincipal(new ClaimsIdentity(claims, "console"));
    }

    internal void Map(WebApplication application, ILogger logger)
    {
        application.MapPost(Form, context => SignInAsync(context, logger));
        application.MapGet("/console/sign-out", context =>
        {
            context.Response.Cookies.Delete(CookieName);
            context.Response.Redirect(Page);
            return Task.CompletedTask;
        });
    }

    private async Task SignInAsync(HttpContext context, ILogger logger)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var (given, to) = (form["token"].ToString().Trim(), form["to"].ToString());
        to = to == Root || to.StartsWith(Root + "/", StringComparison.Ordinal) ? to : Root;
        var key = token()?.Is(given) == true ? token() : readToken()?.Is(given) == true ? readToken() : null;
        if (key is null)
        {
            logger.LogWarning("Web console: a wrong token from {Client}", context.Connection.RemoteIpAddress);
            context.Response.Redirect($"{Page}?failed=1&to={Uri.EscapeDataString(to)}");
            return;
        }

        var name = string.Concat(form["name"].ToString().Where(letter => !char.IsControl(letter)).Take(MostNameLetters)).Trim();
        var end = time.GetUtcNow() + Lasts;
        var text = string.Create(CultureInfo.InvariantCulture, $"{end.ToUnixTimeSeconds()}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name))}");
        context.Response.Cookies.Append(CookieName, $"{text}.{key.Sign(text)}", new CookieOptions
        {
            HttpOnly = true,
            SameSite = SameSiteMode.Lax,
            Secure = context.Request.IsHttps,
            Expires = end,
        });
        context.Response.Redirect(to);
    }

    private (AdminRole Role, string Name)? Read(string cookie)
    {
        var parts = cookie.Split('.');
        if (parts.Length != 3 || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var end)
            || end <= time.GetUtcNow().ToUnixTimeSeconds())
        {
            return null;
        }

        var text = $"{parts[0]}.{parts[1]}";
        AdminRole? role = token()?.IsSigned(text, parts[2]) == true ? AdminRole.Operator
            : readToken()?.IsSigned(text, parts[2]) == true ? AdminRole.Reader
            : null;
        return role is null ? null : (role.Value, Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[1])));
    }
}
