using System.Buffers.Text;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Directory.Pipeline.Throttle;
using MailProxy.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Operations.Admin;

/// <summary>
/// Signs people in to the web console. A browser cannot send the admin token with each request, so it gets a cookie instead. The cookie is signed with the
/// token, so changing the token signs everybody out. It counts only at this node, and only until its sign-out (see <see cref="OpenSignIns"/>).
/// </summary>
/// <param name="token">Returns the token for read-write access; null if clients authenticate with TLS certificates instead.</param>
/// <param name="readToken">Returns the read-only token; null if there is none.</param>
public sealed class ConsoleSignIn(Func<AdminToken?> token, Func<AdminToken?> readToken, TimeProvider time)
{
    public const string Page = "/console/sign-in";

    // The form is posted to its own path. At the path of the sign-in page, the request would match both the form's endpoint and the page's endpoint.
    private const string Form = Page + "/form";
    private const string SignOut = "/console/sign-out";
    private const string Root = "/console";
    private const string CookieName = "mailproxy-console";
    private const string CookieClaim = "cookie";

    // For a token in the request's header. The claim has a signed text like a cookie's, which is never sent.
    private const string HeaderClaim = "header";
    private const string AddressClaim = "address";
    private const string OwnTokenClaim = "own-token";
    private const int MostNameLetters = 64;

    // A sign-in lasts for one working day.
    private static readonly TimeSpan Lasts = TimeSpan.FromHours(12);

    /// <summary>Returns the operators' own tokens. They apply to the whole admin API.</summary>
    public Func<IReadOnlyList<NamedToken>> Operators { get; init; } = () => [];

    public OpenSignIns Open { get; init; } = new(null, NullLogger.Instance);

    public TimeProvider Time => time;

    /// <summary>Returns the way from a request's URL to the root, such as <c>../</c>. It holds below any path of a reverse proxy.</summary>
    public static string RootOf(HttpRequest request) =>
        request.Path.Value?.Count(letter => letter == '/') is > 1 and var depth ? string.Concat(Enumerable.Repeat("../", depth - 1)) : "./";

    /// <summary>Returns a person's name for the audit.</summary>
    public static string NameOf(ClaimsPrincipal person) => person.HasClaim(claim => claim.Type == OwnTokenClaim)
        ? $"{NamedToken.Proven(person.Identity!.Name!)} (web console)"
        : $"{NamedToken.Claimed(person.Identity?.Name ?? "")} (web console)";

    /// <summary>Returns the current role of a person who has a console page open, or null if the person's sign-in is no longer valid.</summary>
    public AdminRole? RoleOf(ClaimsPrincipal person) =>
        person.FindFirst(CookieClaim) is { } cookie ? ReadOpen(cookie.Value)?.Role
        : person.FindFirst(HeaderClaim) is { } header ? Read(header.Value)?.Role
        : Enum.TryParse<AdminRole>(person.FindFirst(ClaimTypes.Role)?.Value, out var role) ? role : null;

    /// <summary>True if the person has signed in with a token.</summary>
    public static bool IsSignedIn(ClaimsPrincipal person) => person.HasClaim(claim => claim.Type == CookieClaim);

    /// <summary>The address of the person's browser.</summary>
    public static IPAddress? AddressOf(ClaimsPrincipal person) => IPAddress.TryParse(person.FindFirst(AddressClaim)?.Value, out var address) ? address : null;

    internal static bool IsConsole(HttpContext context) =>
        context.Request.Path == "/" || context.Request.Path.StartsWithSegments(Root, StringComparison.Ordinal)
        || context.Request.Path.StartsWithSegments("/_blazor", StringComparison.Ordinal);

    /// <summary>True for requests that need no sign-in: the sign-in page, the sign-out and the console's assets.</summary>
    internal static bool IsPublic(HttpContext context) =>
        context.Request.Path.StartsWithSegments(Page, StringComparison.Ordinal) || context.Request.Path == SignOut
        || context.Request.Path.StartsWithSegments(Root + "/assets", StringComparison.Ordinal);

    internal static string PageFor(HttpContext context) =>
        RelativeTo(context, $"{Page}?to={Uri.EscapeDataString(context.Request.Path + context.Request.QueryString)}");

    /// <summary>Returns the person who has signed in with this browser. Returns null if nobody has, or if the sign-in has ended.</summary>
    internal ClaimsPrincipal? PersonOf(HttpContext context) =>
        context.Request.Cookies[CookieName] is { } cookie && ReadOpen(cookie) is var (role, name, isOwn)
            ? Person(context, role, name, new(CookieClaim, cookie), isOwn)
            : null;

    /// <summary>For a request that has an operator's own token in its header.</summary>
    internal ClaimsPrincipal PersonOf(HttpContext context, NamedToken named) =>
        Person(context, named.Role, named.Name, ProofOf(KeyOf(named)), hasOwnToken: true);

    /// <summary>For a request that has a shared token in its header.</summary>
    internal ClaimsPrincipal PersonOf(HttpContext context, AdminToken shared) =>
        Person(context, shared == token() ? AdminRole.Operator : AdminRole.Reader, NameOf(context), ProofOf(shared));

    /// <summary>For a request that needs no token.</summary>
    internal static ClaimsPrincipal PersonWithoutToken(HttpContext context, AdminRole role) => Person(context, role, NameOf(context), proof: null);

    private static string NameOf(HttpContext context) =>
        context.Connection.ClientCertificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? "someone";

    private Claim ProofOf(AdminToken key) => new(HeaderClaim, CookieFor(key, "", time.GetUtcNow() + Lasts));

    private static string RelativeTo(HttpContext context, string path) => RootOf(context.Request) + path[1..];

    private static string CookieFor(AdminToken key, string name, DateTimeOffset end)
    {
        // The random part tells apart two sign-ins with one name in one second.
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{end.ToUnixTimeSeconds()}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name))}.{RandomNumberGenerator.GetHexString(32)}");
        return $"{text}.{key.Sign(text)}";
    }

    private static ClaimsPrincipal Person(HttpContext context, AdminRole role, string name, Claim? proof, bool hasOwnToken = false)
    {
        List<Claim> claims =
            [new(ClaimTypes.Name, name), new(ClaimTypes.Role, role.ToString()), new(AddressClaim, context.Connection.RemoteIpAddress?.ToString() ?? "")];
        if (proof is not null)
        {
            claims.Add(proof);
        }

        if (hasOwnToken)
        {
            claims.Add(new Claim(OwnTokenClaim, name));
        }

        return new ClaimsPrincipal(new ClaimsIdentity(claims, "console"));
    }

    internal void Map(WebApplication application, ILogger logger)
    {
        var refusals = new RefusalPace(logger, time);
        application.MapPost(Form, context => SignInAsync(context, logger, refusals));
        application.MapGet(SignOut, SignOutAsync);
    }

    private async Task SignOutAsync(HttpContext context)
    {
        var cookie = context.Request.Cookies[CookieName];
        context.Response.Cookies.Delete(CookieName);
        context.Response.Headers.CacheControl = "no-store";
        if (await Task.Run(() => Open.Replace(cookie, null)))
        {
            context.Response.Redirect(RelativeTo(context, Page));
            return;
        }

        context.Response.StatusCode = StatusCodes.Status500InternalServerError;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(
            "You are signed out only until this node restarts, because it cannot change its file of sign-ins. Delete the file that its log names.");
    }

    private async Task SignInAsync(HttpContext context, ILogger logger, RefusalPace refusals)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var (given, to) = (form["token"].ToString().Trim(), form["to"].ToString());
        to = to == Root || to.StartsWith(Root + "/", StringComparison.Ordinal) ? to : Root;
        var name = string.Concat(form["name"].ToString().Where(letter => !char.IsControl(letter)).Take(MostNameLetters)).Trim();
        var key = Operators().FirstOrDefault(one => one.Token.Is(given)) is { } named
            ? KeyOf(named)
            : Array.Find([token(), readToken()], shared => shared?.Is(given) == true);
        if (key is null)
        {
            if (refusals.Takes(context.Client()))
            {
                logger.LogWarning("Web console: a wrong token from {Client}", context.Connection.RemoteIpAddress);
            }

            // A token that was typed into the wrong field must not get into a URL.
            var isToken = Operators().Select(one => one.Token).Concat([token(), readToken()]).Any(one => one?.Is(name) == true);
            var kept = isToken || name.Length == 0 ? "" : $"&name={Uri.EscapeDataString(name)}";
            context.Response.Redirect(RelativeTo(context, $"{Page}?failed=1&to={Uri.EscapeDataString(to)}{kept}"));
            return;
        }

        var end = time.GetUtcNow() + Lasts;
        var cookie = CookieFor(key, name.Length > 0 ? name : "someone", end);

        // The browser forgets its earlier cookie, so no sign-out could end that one, or the pages that were opened with it.
        var earlier = context.Request.Cookies[CookieName];
        await Task.Run(() => Open.Replace(earlier, cookie));
        context.Response.Cookies.Append(CookieName, cookie, new CookieOptions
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

    private (AdminRole Role, string Name, bool HasOwnToken)? ReadOpen(string cookie) => Open.Has(cookie) ? Read(cookie) : null;

    private (AdminRole Role, string Name, bool HasOwnToken)? Read(string cookie)
    {
        var parts = cookie.Split('.');
        if (parts.Length != 4 || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var end)
            || end <= time.GetUtcNow().ToUnixTimeSeconds())
        {
            return null;
        }

        var (text, signature) = (string.Join('.', parts[..3]), parts[3]);
        if (Operators().FirstOrDefault(one => KeyOf(one).IsSigned(text, signature)) is { } named)
        {
            return (named.Role, named.Name, true);
        }

        AdminRole? role = token()?.IsSigned(text, signature) == true ? AdminRole.Operator
            : readToken()?.IsSigned(text, signature) == true ? AdminRole.Reader
            : null;
        return role is null ? null : (role.Value, Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[1])), false);
    }
}
