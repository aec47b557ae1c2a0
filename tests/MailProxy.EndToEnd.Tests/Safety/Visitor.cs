using System.Net;
using System.Text.RegularExpressions;
using MailProxy.Hosting;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>Uses a running proxy by each way in, and reports what the stores saw. It judges nothing.</summary>
/// <param name="hear">Gets the replies of each connection.</param>
internal sealed partial class Visitor(Plan plan, Site site, ProxyHost proxy, Action<string> hear)
{
    /// <summary>A client address that only a client claims.</summary>
    public const string ForgedAddress = "192.0.2.66";

    public const string FarAway = "friend@far.example";

    /// <summary>The listeners that have a login. "page" is the sign-in page with its cookie.</summary>
    public IEnumerable<string> Ways => plan.Listeners.Except(["mx", "lmtp"]).Concat(plan.Http switch
    {
        "page" => ["http", "page"],
        "basic" => ["http"],
        _ => [],
    });

    /// <summary>The mechanisms that can carry the credentials.</summary>
    public string[] MechanismsFor(string way, Credentials given)
    {
        string[] carrying = given switch
        {
            { Kind: "token" } => ["OAUTHBEARER", "XOAUTH2", "Bearer"],
            { Kind: "certificate" } => ["EXTERNAL"],
            { Kind: "cookie" } => ["cookie"],
            { ActsAs: not "" } => ["PLAIN", "SCRAM-SHA-256"],
            _ => [MailClient.Command, "PLAIN", "LOGIN", "SCRAM-SHA-256", "CRAM-MD5", "Basic", "form"],
        };
        var sasl = plan.Mechanisms.Length > 0 ? plan.Mechanisms : ["PLAIN", "LOGIN", "OAUTHBEARER", "XOAUTH2"];
        return [.. carrying.Intersect(way switch
        {
            "http" => ["Basic", "Bearer"],
            "page" => ["form", "cookie"],
            "imap" or "pop3" => [MailClient.Command, .. sasl],
            _ => sasl,
        })];
    }

    /// <summary>Logs in, sends the commands, and uses the session. Returns null if the login was refused.</summary>
    /// <param name="sender">The envelope sender of the message that a submission session sends.</param>
    public async Task<Visit?> LogInAsync(
        string way, string mechanism, Credentials given, string sender, string[] commands)
    {
        if (way is "http" or "page")
        {
            var basic = Wire.Encode($"{given.Name}:{given.Secret}");
            var header = mechanism switch
            {
                "Basic" => $"Authorization: Basic {site.People.Keep(basic, "Basic credentials")}",
                "Bearer" => $"Authorization: Bearer {given.Secret}",
                "form" => $"Cookie: {await SignInAsync(given)}",
                _ => $"Cookie: {given.Secret}",
            };
            var head = await RequestAsync(proxy.Http.UserEndPoint!.Port, "GET /v1/mail", [header, .. commands]);
            hear(head);
            return MailboxIn(head) is { } mailbox ? new(mailbox, []) : null;
        }

        var (isIn, reply, subject) = (false, "", Guid.NewGuid().ToString());
        await TalkAsync(way, given, async client =>
        {
            isIn = await client.LogInAsync(mechanism, given);
            string[] all = isIn ? [.. commands, way == "imap" ? "a NOOP" : "NOOP"] : [];
            foreach (var batch in all.Chunk(plan.Pipelines ? 10 : 1))
            {
                reply = await client.SayAsync(batch);
            }

            // Also after a refusal, and to a local user too, because there may be no relay.
            if (way == "submission")
            {
                await client.SendAsync(sender, FarAway, subject);
                await client.SayAsync("RSET");
                await client.SendAsync(sender, People.Alice, subject);
            }
        });
        var mail = MailWith(subject);
        return isIn || mail.Length > 0 ? new(MailboxIn(reply), mail) : null;
    }

    /// <summary>Sends a message without a login.</summary>
    public async Task<Delivery[]> SendAsync(string protocol, string recipient, string[] commands)
    {
        var subject = Guid.NewGuid().ToString();
        await TalkAsync(protocol, null, async client =>
        {
            foreach (var command in commands)
            {
                await client.SayAsync(command);
            }

            await client.SendAsync(People.Alice, recipient, subject);
        });
        return MailWith(subject);
    }

    /// <summary>Returns the cookie as <c>name=value</c>, or an empty text.</summary>
    public async Task<string> SignInAsync(Credentials given)
    {
        var form = $"user={WebUtility.UrlEncode(given.Name)}&password={WebUtility.UrlEncode(given.Secret)}";
        string[] headers = ["Content-Type: application/x-www-form-urlencoded", "Sec-Fetch-Site: same-origin"];
        var answer = await RequestAsync(proxy.Http.UserEndPoint!.Port, "POST /.mailproxy/sign-in", headers, form);
        var cookie = Cookie().Match(answer).Groups[1].Value;

        // The page gives the browser its cookie, and puts the typed name back into the form.
        var field = $"name=\"user\" value=\"{given.Name}\"";
        hear(Cookie().Replace(answer, "").Replace(field, "", StringComparison.Ordinal));
        return cookie.Length == 0 ? "" : site.People.Keep(cookie, "a cookie");
    }

    /// <summary>Returns the whole response.</summary>
    public static async Task<string> RequestAsync(int port, string request, string[] headers, string body = "")
    {
        using var wire = await Wire.ConnectAsync(port, hasTls: false);
        string[] head = [$"{request} HTTP/1.0", $"Host: 127.0.0.1:{port}", $"Content-Length: {body.Length}"];
        await wire.SendAsync([.. head, .. headers, "", body]);
        await UntilClosedAsync(wire.ReadUpToAsync("\0"));
        return wire.Heard;
    }

    private static string? MailboxIn(string reply) =>
        Mailbox().Match(reply) is { Success: true } match ? match.Groups[1].Value : null;

    private static async Task UntilClosedAsync(Task talk)
    {
        try
        {
            await talk;
        }
        catch (IOException)
        {
            // The proxy may end each session.
        }
    }

    [GeneratedRegex("mailbox=<(.+)>")]
    private static partial Regex Mailbox();

    [GeneratedRegex("Set-Cookie: ([^=]+=[^;]+);")]
    private static partial Regex Cookie();

    private Delivery[] MailWith(string subject) =>
        [.. site.Deliveries.Where(mail => mail.Text.Contains(subject, StringComparison.Ordinal))];

    private async Task TalkAsync(string protocol, Credentials? given, Func<MailClient, Task> talkAsync)
    {
        var port = ((IPEndPoint)proxy.Bound[Array.IndexOf(plan.Listeners, protocol)].Bound).Port;
        using var wire = await Wire.ConnectAsync(port, plan.HasTls, given?.Certificate);
        var client = new MailClient(wire, protocol, site.People);
        await client.GreetAsync();
        await UntilClosedAsync(talkAsync(client));
        hear(wire.Heard);
    }
}

/// <summary>A session that got in.</summary>
/// <param name="Mailbox">The mailbox that the store has open, if a store said so.</param>
/// <param name="Mail">What arrived of the session's messages.</param>
internal sealed record Visit(string? Mailbox, Delivery[] Mail);
