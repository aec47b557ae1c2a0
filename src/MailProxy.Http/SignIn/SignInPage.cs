using System.Text.Encodings.Web;

namespace MailProxy.Http.SignIn;

/// <summary>The pages on which users sign in and out. They need no scripts, and no files from other servers.</summary>
/// <param name="title">The heading, as plain text.</param>
/// <param name="home">The path of the web application.</param>
internal sealed class SignInPage(string title, string home)
{
    // These headers forbid other websites to show this page in a frame, where they could trick users into clicking on it. The Referrer-Policy "same-origin"
    // lets browsers send the Origin header with a form. That header proves that the form comes from this page.
    private static readonly (string Name, string Value)[] Headers =
    [
        ("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'"),
        ("X-Frame-Options", "DENY"),
        ("X-Content-Type-Options", "nosniff"),
        ("Referrer-Policy", "same-origin"),
        ("Cache-Control", "no-store"),
    ];

    private readonly string _title = HtmlEncoder.Default.Encode(title);

    /// <summary>
    /// Asks for the user's name and password. The form has no <c>action</c> attribute, so the browser posts it to the page's own URL. This preserves the
    /// fragment (the part after <c>#</c>) of the URL that the user wanted to open.
    /// </summary>
    /// <param name="target">The path and query that the user wanted to open.</param>
    /// <param name="user">The user name from the previous attempt, or an empty string.</param>
    /// <param name="problem">Why the user was not signed in, or an empty text.</param>
    public Task AskAsync(HttpContext context, int status, string target, string user = "", string problem = "") => WriteAsync(context, status, $"""
        {(problem.Length == 0 ? "" : $"<p role=\"alert\">{HtmlEncoder.Default.Encode(problem)}</p>")}
        <form method="post">
        <input type="hidden" name="to" value="{HtmlEncoder.Default.Encode(target)}">
        <label for="user">Mail address</label>
        <input id="user" name="user" value="{HtmlEncoder.Default.Encode(user)}" autocomplete="username" autocapitalize="none" spellcheck="false" required{(user.Length == 0 ? " autofocus" : "")}>
        <label for="password">Password</label>
        <input id="password" name="password" type="password" autocomplete="current-password" required{(user.Length == 0 ? "" : " autofocus")}>
        <button>Sign in</button>
        </form>
        """);

    /// <summary>Asks whether the user wants to sign out. A link alone must not sign users out, because any website could contain such a link.</summary>
    public Task AskToLeaveAsync(HttpContext context) => WriteAsync(context, StatusCodes.Status200OK, $"""
        <form method="post" action="{SignInMiddleware.SignOutPath}">
        <button>Sign out</button>
        </form>
        """);

    public Task SayGoodbyeAsync(HttpContext context) => WriteAsync(context, StatusCodes.Status200OK, $"""
        <p role="status">You have signed out.</p>
        <p><a href="{HtmlEncoder.Default.Encode(home)}">Sign in again</a></p>
        """);

    private Task WriteAsync(HttpContext context, int status, string body)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/html; charset=utf-8";
        foreach (var (name, value) in Headers)
        {
            context.Response.Headers[name] = value;
        }

        return context.Response.WriteAsync($$"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{{_title}}</title>
            <style>
            :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
            main { max-width: 20rem; margin: 15vh auto 0; padding: 0 1rem }
            h1 { font-size: 1.5rem }
            label, input, button { display: block; width: 100%; box-sizing: border-box; font: inherit }
            label { margin-top: 1rem }
            input, button { padding: .6rem }
            button { margin-top: 1.5rem }
            </style>
            </head>
            <body>
            <main>
            <h1>{{_title}}</h1>
            {{body}}
            </main>
            </body>
            </html>

            """, context.RequestAborted);
    }
}
