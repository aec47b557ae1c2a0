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
    private const string OwnTokenClaim = "own-token";
    private const int MostNameLetters = 64;

    // A sign-in lasts for one working day.
    private static readonly TimeSpan Lasts = TimeSpan.FromHours(12);

    /// <summary>Returns the operators' own tokens. They apply to the whole admin API.</summary>
    public Func<IReadOnlyList<NamedToken>> Operators { get; init; } = () => [];

    /// <summary>Returns the way from a request's URL to the root, such as <c>../</c>. It holds below any path of a reverse proxy.</summary>
    public static string RootOf(HttpRequest request) =>
        request.Path.Value?.Count(letter => letter == '/') is > 1 and var depth ? string.Concat(Enumerable.Repeat("../", depth - 1)) : "./";

    /// <summary>Returns a person's name for the audit.</summary>
    public static string NameOf(ClaimsPrincipal person) => person.HasClaim(claim => claim.Type == OwnTokenClaim)
        ? $"{NamedToken.Proven(person.Identity!.Name!)} (web console)"
        : $"{NamedToken.Claimed(person.Identity?.Name ?? "")} (web console)";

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

    internal static string PageFor(HttpContext context) =>
        RelativeTo(context, $"{Page}?to={Uri.EscapeDataString(context.Request.Path + context.Request.QueryString)}");

    /// <summary>Returns the person who has signed in with this browser. Returns null if nobody has, or if the sign-in has ended.</summary>
    internal ClaimsPrincipal? PersonOf(HttpContext context) =>
        context.Request.Cookies[CookieName] is { } cookie && Read(cookie) is var (role, name, isOwn)
            ? Person(context, role, name, cookie, isOwn)
            : null;

    /// <summary>For a request that has an operator's own token in its header. The cookie ends the page when the token is revoked.</summary>
    internal ClaimsPrincipal PersonOf(HttpContext context, NamedToken named) =>
        Person(context, named.Role, named.Name, CookieFor(KeyOf(named), named.Name, time.GetUtcNow() + Lasts), hasOwnToken: true);

    /// <summary>Creates the principal for a request that needs no sign-in cookie. The name comes from the client certificate, if there is one.</summary>
    internal static ClaimsPrincipal PersonWithoutCookie(HttpContext context, AdminRole role) =>
        Person(context, role, context.Connection.ClientCertificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? "someone", cookie: null);

    private static string RelativeTo(HttpContext context, string path) => RootOf(context.Request) + path[1..];

    private static string CookieFor(AdminToken key, string name, DateTimeOffset end)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{end.ToUnixTimeSeconds()}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name))}");
        return $"{text}.{key.Sign(text)}";
    }

    private static ClaimsPrincipal Person(HttpContext context, AdminRole role, string name, string? cookie, bool hasOwnToken = false)
    {
        List<Claim> claims =
            [new(ClaimTypes.Name, name), new(ClaimTypes.Role, role.ToString()), new(AddressClaim, context.Connection.RemoteIpAddress?.ToString() ?? "")];
        if (cookie is not null)
        {
            claims.Add(new Claim(CookieClaim, cookie));
        }

        if (hasOwnToken)
        {
            claims.Add(new Claim(OwnTokenClaim, name));
        }

        return new ClaimsPrincipal(new ClaimsIdentity(claims, "console"));
    }

    internal void Map(WebApplication application, ILogger logger)
    {
        application.MapPost(Form, context => SignInAsync(context, logger));
        application.MapGet("/console/sign-out", context =>
        {
            context.Response.Cookies.Delete(CookieName);
            context.Response.Redirect(RelativeTo(context, Page));
            return Task.CompletedTask;
        });
    }

    private async Task SignInAsync(HttpContext context, ILogger logger)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var (given, to) = (form["token"].ToString().Trim(), form["to"].ToString());
        to = to == Root || to.StartsWith(Root + "/", StringComparison.Ordinal) ? to : Root;
        var key = Operators().FirstOrDefault(one => one.Token.Is(given)) is { } named
            ? KeyOf(named)
            : Array.Find([token(), readToken()], shared => shared?.Is(given) == true);
        if (key is null)
        {
            logger.LogWarning("Web console: a wrong token from {Client}", context.Connection.RemoteIpAddress);
            context.Response.Redirect(RelativeTo(context, $"{Page}?failed=1&to={Uri.EscapeDataString(to)}"));
            return;
        }

        var name = string.Concat(form["name"].ToString().Where(letter => !char.IsControl(letter)).Take(MostNameLetters)).Trim();
        var end = time.GetUtcNow() + Lasts;
        context.Response.Cookies.Append(CookieName, CookieFor(key, name.Length > 0 ? name : "someone", end), new CookieOptions
        {
            HttpOnly = true,
            SameSite = SameSiteMode.Lax,
            Secure = context.Request.IsHttps,
            Expires = end,
        });
        context.Response.Redirect(RelativeTo(context, to));
    }

    // The shared token is part of the key, so that a copy of the operators' file is not enough to make a cookie.
    private AdminToken KeyOf(NamedToken named) => AdminToken.Of(named.Token.Sign(token()?.Digest ?? ""));

    private (AdminRole Role, string Name, bool HasOwnToken)? Read(string cookie)
    {
        var parts = cookie.Split('.');
        if (parts.Length != 3 || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var end)
            || end <= time.GetUtcNow().ToUnixTimeSeconds())
        {
            return null;
        }

        var text = $"{parts[0]}.{parts[1]}";
        if (Operators().FirstOrDefault(one => KeyOf(one).IsSigned(text, parts[2])) is { } named)
        {
            return (named.Role, named.Name, true);
        }

        AdminRole? role = token()?.IsSigned(text, parts[2]) == true ? AdminRole.Operator
            : readToken()?.IsSigned(text, parts[2]) == true ? AdminRole.Reader
            : null;
        return role is null ? null : (role.Value, Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[1])), false);
    }
}
