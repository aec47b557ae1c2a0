using MailProxy.Http.Users;
using Microsoft.AspNetCore.Http.Features;

namespace MailProxy.Http.SignIn;

/// <summary>Serves the pages on which users sign in and out. After wrong passwords, logins are delayed or blocked, as in all other protocols.</summary>
/// <param name="home">The path of the web application. Users who opened the sign-in page directly are sent there after they sign in.</param>
internal sealed class SignInMiddleware(
    RequestDelegate next, SignInOptions options, string home, SignInPage page, SignInSessions sessions, UserAuthentication authentication, TimeProvider time)
{
    public const string SignInPath = "/.mailproxy/sign-in";
    public const string SignOutPath = "/.mailproxy/sign-out";

    /// <summary>
    /// A query parameter in the URL of the sign-in page. It means that the user submitted a form in the web application while no longer signed in.
    /// </summary>
    public const string LateForm = "late-form";

    // The maximum length in octets. The form has only a name, a password and the address of a page.
    private const int LongestForm = 16 * 1024;

    public Task InvokeAsync(HttpContext context) => (context.Request.Path.Value, context.Request.Method) switch
    {
        (SignInPath, "GET" or "HEAD") => page.AskAsync(
            context, StatusCodes.Status200OK, TargetOf(context.Request.Query["to"]),
            problem: context.Request.Query.ContainsKey(LateForm) ? "You were signed out. Sign in, then go back in your browser and send the form again." : ""),
        (SignInPath, "POST") => CheckAsync(context, SignInAsync),
        (SignOutPath, "GET" or "HEAD") => page.AskToLeaveAsync(context),
        (SignOutPath, "POST") => CheckAsync(context, SignOutAsync),
        (SignInPath or SignOutPath, _) => Refusals.MethodNotAllowedAsync(context),
        _ => next(context),
    };

    // Only local paths are accepted as redirect targets. A leading slash is not enough: a browser would follow //example.net and /\example.net to another
    // website.
    private string TargetOf(string? text) =>
        text is ['/', ..] and not ['/', '/' or '\\', ..] && text.All(c => c is > ' ' and <= '~') && !text.StartsWith("/.mailproxy/", StringComparison.Ordinal)
            ? text : home;

    private async Task CheckAsync(HttpContext context, Func<HttpContext, Task> answerAsync)
    {
        if (CrossSite.IsForged(context.Request, static _ => false))
        {
            await Refusals.ForbiddenAsync(context, "Another website sent this form. Open the page again.");
        }
        else if (await authentication.IsSafeAsync(context))
        {
            await answerAsync(context);
        }
    }

    private async Task SignInAsync(HttpContext context)
    {
        var form = await ReadFormAsync(context);
        var (target, user, password) = (TargetOf(form["to"]), form["user"].ToString().Trim(), form["password"].ToString());
        if (user.Length == 0 || password.Length == 0 || user.Any(char.IsControl) || password.Any(char.IsControl))
        {
            await page.AskAsync(context, StatusCodes.Status400BadRequest, target, user, "Write your mail address and your password.");
            return;
        }

        if (Encoding.UTF8.GetByteCount(user + password) > SignInCookies.LongestCredentials)
        {
            await page.AskAsync(context, StatusCodes.Status400BadRequest, target, problem: "The mail address or the password is too long.");
            return;
        }

        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        var result = await authentication.CheckAsync(UserAuthentication.RequestFor(context, user, secret), context.RequestAborted);
        if (result is { Outcome: AuthenticationOutcome.Authenticated, User: { } found })
        {
            sessions.Begin(context, new(found.Name, user, password), time.GetUtcNow() + options.Lifetime);
            context.Response.StatusCode = StatusCodes.Status303SeeOther;
            context.Response.Headers.Location = target;
            return;
        }

        var refusal = Refusal.Of(result);
        refusal.AddRetryAfter(context);
        await (refusal.Status == StatusCodes.Status401Unauthorized
            ? page.AskAsync(context, StatusCodes.Status403Forbidden, target, user, "The mail address or the password is wrong.")
            : page.AskAsync(context, refusal.Status, target, user, refusal.Text));
    }

    private static async Task<IFormCollection> ReadFormAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = LongestForm;
        }

        try
        {
            return context.Request.HasFormContentType ? await context.Request.ReadFormAsync(context.RequestAborted) : FormCollection.Empty;
        }
        catch (InvalidDataException)
        {
            // The form has too many fields, so it does not come from the sign-in page.
            return FormCollection.Empty;
        }
    }

    private async Task SignOutAsync(HttpContext context)
    {
        await sessions.EndAsync(context);
        await page.SayGoodbyeAsync(context);
    }
}
