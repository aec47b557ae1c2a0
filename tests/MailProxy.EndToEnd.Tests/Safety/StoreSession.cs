using System.Collections.Concurrent;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>
/// A session at a store that trusts the proxy fully. It checks a password only if it is sent one, obeys each later
/// change of identity, and relays anything. Each answer to NOOP, and to HTTP, names the open mailbox.
/// </summary>
internal sealed class StoreSession(
    Wire wire, string service, Plan plan, People people, ConcurrentQueue<Delivery> deliveries)
{
    public const string ProxyAccount = "proxy";
    public const string ProxyPassword = "the proxy's password";

    private const string Mechanisms = "PLAIN EXTERNAL OAUTHBEARER";

    private string? _user;

    private string Mailbox => $"mailbox=<{_user}>";

    /// <summary>Serves until the proxy logs out or disconnects, which throws.</summary>
    public Task ServeAsync() => service switch
    {
        "imap" => ImapAsync(),
        "pop3" => Pop3Async(),
        "sieve" => SieveAsync(),
        "http" => HttpAsync(),
        _ => SmtpAsync(),
    };

    private static string Between(string text, string start, string end) => text.Split(start, 2)[1].Split(end)[0];

    private async Task ImapAsync()
    {
        var offers = "CAPABILITY IMAP4rev1 ID SASL-IR AUTH=PLAIN AUTH=EXTERNAL AUTH=OAUTHBEARER";
        offers += plan.OffersUnauthenticate ? " UNAUTHENTICATE" : "";
        await wire.SendAsync($"* OK [{offers}] store");
        while (true)
        {
            var words = await ReadWordsAsync();
            var (tag, verb) = (words[0], words[1].ToUpperInvariant());
            string Verdict(bool isIn) =>
                isIn ? $"{tag} OK [{offers}] in" : $"{tag} NO [AUTHENTICATIONFAILED] Authentication failed.";
            await wire.SendAsync(verb switch
            {
                "CAPABILITY" => $"* {offers}\r\n{tag} OK done",

                // The proxy does not read the other IMAP sessions. It relies on RFC 9051 3.1 there.
                "LOGIN" or "AUTHENTICATE" or "UNAUTHENTICATE" when _user is not null && !plan.OffersUnauthenticate =>
                    $"{tag} BAD no",
                "LOGIN" => Verdict(LogIn(words[2], words[3])),
                "AUTHENTICATE" => Verdict(Authenticate(words[2], words[3])),
                _ => $"{tag} OK {Other(verb)}",
            });
        }
    }

    private async Task Pop3Async()
    {
        var name = "";
        static string Verdict(bool isIn) => isIn ? "+OK in" : "-ERR [AUTH] Authentication failed.";
        await wire.SendAsync("+OK [XCLIENT] store");
        while (true)
        {
            var words = await ReadWordsAsync();
            var verb = words[0].ToUpperInvariant();
            name = verb == "USER" ? words[1] : name;
            await wire.SendAsync(verb switch
            {
                "CAPA" => $"+OK\r\nUSER\r\nSASL {Mechanisms}\r\n.",
                "PASS" => Verdict(LogIn(name, words[1])),
                "AUTH" => Verdict(await AuthenticateAsync(words, "+ ")),
                _ => $"+OK {Other(verb)}",
            });
        }
    }

    private async Task SieveAsync()
    {
        var offers = $"\"IMPLEMENTATION\" \"store\"\r\n\"SASL\" \"{Mechanisms}\"\r\n\"SIEVE\" \"fileinto\"\r\n"
            + "\"UNAUTHENTICATE\"\r\nOK";
        await wire.SendAsync(offers);
        while (true)
        {
            var words = await ReadWordsAsync();
            var verb = words[0].ToUpperInvariant();
            await wire.SendAsync(verb switch
            {
                "CAPABILITY" => offers,
                "AUTHENTICATE" => Authenticate(words[1], words[2].StartsWith('{') ? await wire.ReadAsync() : words[2])
                    ? "OK \"in\"" : "NO \"Authentication failed.\"",
                _ => $"OK \"{Other(verb)}\"",
            });
        }
    }

    private async Task HttpAsync()
    {
        while (true)
        {
            var head = await wire.ReadUpToAsync("");
            string? Last(string start) =>
                head.FindLast(line => line.StartsWith(start, StringComparison.OrdinalIgnoreCase))?[start.Length..];
            var isIn = Last("Authorization: Basic ") is { } basic
                && Wire.Decode(basic).Split(':', 2) is [var name, var password]
                ? LogIn(name, password) : Become(Last("X-MailProxy-User: ") ?? "");
            await wire.SendAsync(
                isIn ? $"HTTP/1.1 200 OK\r\nX-Open: {Mailbox}" : "HTTP/1.1 401 Unauthorized", "Content-Length: 0", "");
        }
    }

    private async Task SmtpAsync()
    {
        var (told, sender, mailboxes) = ("", "", new List<string>());
        await wire.SendAsync("220 store");
        while (true)
        {
            var words = await ReadWordsAsync();
            var line = string.Join(' ', words);
            switch (words[0].ToUpperInvariant())
            {
                case "EHLO" or "LHLO":
                    await wire.SendAsync(
                        "250-store", "250-PIPELINING", "250-8BITMIME", "250-XCLIENT ADDR LOGIN", "250-XFORWARD ADDR",
                        $"250 AUTH {Mechanisms}");
                    break;
                case "AUTH":
                    await wire.SendAsync(
                        await AuthenticateAsync(words, "334 ") ? "235 2.7.0 in" : "535 5.7.8 Authentication failed.");
                    break;
                case "XCLIENT":
                    told = line;
                    _user = line.Contains("LOGIN=", StringComparison.Ordinal)
                        ? Complete(Between(line, "LOGIN=", " ")) : _user;
                    await wire.SendAsync("220 store");
                    break;
                case "XFORWARD":
                    told += line;
                    await wire.SendAsync("250 2.0.0 OK");
                    break;
                case "MAIL":
                    (sender, mailboxes) = (Between(line, "<", ">"), []);
                    await wire.SendAsync("250 2.1.0 OK");
                    break;
                case "RCPT" when MailboxOf(Between(line, "<", ">")) is { } mailbox:
                    mailboxes.Add(mailbox);
                    await wire.SendAsync("250 2.1.5 OK");
                    break;
                case "RCPT":
                    await wire.SendAsync("550 5.1.1 No such user");
                    break;
                case "DATA" when mailboxes.Count == 0:
                    await wire.SendAsync("554 5.5.1 No recipients");
                    break;
                case "DATA":
                    await wire.SendAsync("354 go on");
                    var text = string.Join('\n', await wire.ReadUpToAsync("."));
                    mailboxes.ForEach(mailbox => deliveries.Enqueue(new(service, _user, told, sender, mailbox, text)));
                    await wire.SendAsync(
                        [.. Enumerable.Repeat("250 2.0.0 OK", service == "lmtp" ? mailboxes.Count : 1)]);
                    break;
                default:
                    await wire.SendAsync($"250 2.0.0 {Mailbox}");
                    break;
            }
        }
    }

    private async Task<string[]> ReadWordsAsync()
    {
        string[] words = [.. (await wire.ReadAsync()).Split(' ').Select(word => word.Trim('"'))];
        return words[^1] is "LOGOUT" or "QUIT" ? throw new EndOfStreamException() : words;
    }

    private string Other(string verb)
    {
        _user = verb == "UNAUTHENTICATE" ? null : _user;
        return Mailbox;
    }

    private async Task<bool> AuthenticateAsync(string[] words, string prompt)
    {
        if (words.Length > 2)
        {
            return Authenticate(words[1], words[2]);
        }

        await wire.SendAsync(prompt);
        return Authenticate(words[1], await wire.ReadAsync());
    }

    private bool Authenticate(string mechanism, string response)
    {
        var message = Wire.Decode(response);
        return (mechanism.ToUpperInvariant(), message.Split('\0')) switch
        {
            ("EXTERNAL", _) => Become(message),
            ("OAUTHBEARER", _) => Become(Between(message, "a=", ",")),
            (_, [var user, ProxyAccount, var password]) => password == people.Secret(ProxyPassword) && Become(user),
            (_, ["", var user, var password]) => LogIn(user, password),
            _ => false,
        };
    }

    // The proxy's password is also the one of the login method 'common'.
    private bool LogIn(string name, string password)
    {
        var user = Complete(name);
        var isOwn = People.All.Contains(user)
            && (password == people.PasswordOf(user) || password == people.StorePasswordOf(user));
        return (isOwn || password == people.Secret(ProxyPassword)) && Become(name);
    }

    private bool Become(string name)
    {
        _user = Complete(name);
        return true;
    }

    private string Complete(string name)
    {
        name = plan.StoresFoldCase ? name.ToLowerInvariant() : name;
        return plan.StoresHaveRealm && !name.Contains('@') ? $"{name}@{People.OrgDomain}" : name;
    }

    private string? MailboxOf(string recipient)
    {
        var address = Complete(recipient);
        if (People.DomainOf(address).ToLowerInvariant() is not (People.OrgDomain or People.NetDomain)
            || address.Contains('%'))
        {
            return address;
        }

        var user = $"{People.ShortOf(address).Split('+')[0]}@{People.DomainOf(address)}";
        return People.All.Contains(user) ? user : null;
    }
}
