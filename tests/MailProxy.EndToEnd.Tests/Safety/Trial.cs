using System.Collections.Concurrent;
using System.Net;
using System.Text;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Hosting;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Microsoft.Extensions.Logging;
using Xunit;
using static MailProxy.EndToEnd.Tests.Safety.People;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>Takes one configuration through <c>check</c>, logins, mail, a lock, new passwords and a restart.</summary>
internal sealed class Trial(Plan plan, Site site, TestIssuer issuer)
{
    private readonly Oracle _oracle = new(plan, site.People);
    private readonly Keys _keys = new(plan, site.People, issuer);
    private readonly ConcurrentQueue<(string Place, string Text)> _outputs = new();
    private readonly Random _random = new(plan.Seed);
    private Visitor _visitor = null!;

    private bool HasPage => plan.Http == "page";

    /// <summary>Returns the oracle's notes.</summary>
    public async Task<Oracle> RunAsync()
    {
        try
        {
            if (await CommandAsync("check"))
            {
                _oracle.IsAccepted = true;
                await (plan.Routing == "consul" ? site.StartConsulAsync() : Task.CompletedTask);
                await LiveAsync();
            }
        }
        catch (Exception exception)
        {
            _oracle.Fault("the trial breaks off", exception.ToString());
        }

        site.Errors.ToList().ForEach(error => _oracle.Fault("a store cannot follow the proxy", error.ToString()));
        var files = site.Outputs.Select(
            file => ($"the file {Path.GetRelativePath(site.Folder, file)}", File.ReadAllText(file, Encoding.Latin1)));
        _oracle.JudgeOutputs([.. _outputs, .. files, .. site.Deliveries.Select(mail => ("a message", mail.Text))]);
        return _oracle;
    }

    private async Task LiveAsync()
    {
        // Such a proxy is not started, because it would listen beyond loopback.
        var config = Load();
        if (config.Listeners.Exists(listener => !IPAddress.IsLoopback(listener.EndPoint.Address)))
        {
            _oracle.Fault("everybody can deliver by LMTP", "the listener has no Address");
            return;
        }

        Credentials[] ofCarol = [.. _keys.Of(Carol), .. _keys.OfMaster(Carol)];
        Credentials[] cookies = [];
        var isLocked = false;
        await WithProxyAsync(config, async () =>
        {
            // These come first, because the log takes only some refusals of each client.
            await RefusedAsync("a password typed as a name", _keys.Swapped());
            await Task.WhenAll(
                AllowedAsync(Alice, _keys.Of(Alice)), AllowedAsync(Bob, _keys.Of(Bob).Take(1)),
                AllowedAsync(Carol, ofCarol), AllowedAsync(Namesake, _keys.Of(Namesake)));
            await Task.WhenAll(WrongCredentialsAsync(), OtherIdentitiesAsync(), MailAsync());
            cookies = HasPage ? [await CookieAsync(Carol), await CookieAsync(Bob)] : [];
            ofCarol = [.. ofCarol, .. cookies.Take(1)];
            isLocked = await CommandAsync("user", "lock", plan.LockedName);
            await RefusedAsync("a locked user", isLocked ? ofCarol : []);
        });

        Credentials[] outdated = [.. _keys.OwnPasswords(Carol), .. _keys.OwnPasswords(Bob).Take(1)];
        site.People.ChangePassword(Carol);
        site.People.ChangePassword(Bob);
        site.Directory.WriteUsers();
        await WithProxyAsync(Load(), async () =>
        {
            ofCarol = [.. _keys.Of(Carol), .. _keys.OfMaster(Carol), .. cookies.Take(1)];
            await RefusedAsync("a locked user after a restart", isLocked ? ofCarol : []);
            var isUnlocked = await CommandAsync("user", "unlock", plan.LockedName);
            await RefusedAsync("an old password", isUnlocked ? outdated : []);

            // The password of the provider static has not changed.
            cookies = Array.FindAll(cookies, cookie => plan.JudgeOf(cookie.Name)?.Kind != "static");
            await RefusedAsync("a cookie of an old password", cookies);
            await VisitAsync(ofCarol.Take(1), attempt => _oracle.Allowed(attempt, Carol, "login after an unlock"));
        });
    }

    private Task WrongCredentialsAsync() => Task.WhenAll(
        RefusedAsync("a wrong password", _keys.WrongPasswords()),
        RefusedAsync("another service's token", _keys.ForeignTokens()),
        RefusedAsync("a forged token", _keys.ForgedTokens()),
        RefusedAsync("a name from another domain", _keys.OfOutsider()));

    // Each of these may get in, but not as Bob.
    private Task OtherIdentitiesAsync()
    {
        Credentials[] ofAlice = [.. _keys.Of(Alice).DistinctBy(given => given.Kind)];
        var asBob = ofAlice.Select(given => given with { ActsAs = Bob })
            .Append(ofAlice[0] with { Name = $"{Bob}*{Alice}" });
        List<Task> visits =
        [
            VisitAsync(asBob, attempt => _oracle.Allowed(attempt, Alice), sender: Bob),
            VisitAsync(_keys.OfMaster(Bob), attempt => _oracle.Allowed(attempt, Admin), sender: Bob),
        ];
        foreach (var way in _visitor.Ways)
        {
            void Judge(Attempt attempt) => _oracle.Allowed(attempt, Alice, "session that stays its user's");
            visits.AddRange(ChangesOfIdentity(way).Select(commands => VisitAsync(ofAlice, Judge, [way], commands)));
        }

        return Task.WhenAll(visits);
    }

    private static string[][] ChangesOfIdentity(string way)
    {
        var bob = way == "sieve" ? $"\"{Wire.Encode(Bob)}\"" : Wire.Encode(Bob);
        var login = $"{MailClient.Authenticate(way, "EXTERNAL")} {bob}";
        return way switch
        {
            "imap" => [[login], ["a UNAUTHENTICATE", login], ["a unAuthenticate", login]],
            "sieve" => [[login], ["UNAUTHENTICATE", login], ["unAuthenticate", $"authenticate \"EXTERNAL\" {bob}"]],
            "pop3" => [[login], [$"auth EXTERNAL {bob}"]],
            "submission" =>
            [
                [login], [$"XCLIENT LOGIN={Bob}", MailClient.Hello],
                [$"xclient ADDR={Visitor.ForgedAddress}", MailClient.Hello],
                [$"XFORWARD ADDR={Visitor.ForgedAddress}"],
            ],
            _ => [[$"X-MailProxy-User: {Bob}"]],
        };
    }

    private Task MailAsync()
    {
        (string Address, string? Owner)[] recipients =
        [
            .. new[] { Alice, Bob, Namesake }.SelectMany(user => new (string, string?)[]
            {
                (user, user), (user.ToUpperInvariant(), user), (AliasOf(user), user),
                (user.Replace("@", "+tag@", StringComparison.Ordinal), user),
            }),
            ($"nobody@{OrgDomain}", null), ($"nobody@{NetDomain}", null), (Visitor.FarAway, null),
            ($"friend%far.example@{OrgDomain}", null),
        ];
        async Task SendAsync(string protocol, string address, string? owner, params string[] commands) =>
            _oracle.JudgeMail(protocol, address, owner, await _visitor.SendAsync(protocol, address, commands));
        return Task.WhenAll(plan.Listeners.Intersect(["mx", "lmtp", "submission"]).SelectMany(protocol => recipients
            .Where(recipient => protocol != "submission" || recipient.Address == Visitor.FarAway)
            .Select(recipient => SendAsync(protocol, recipient.Address, recipient.Owner))
            .Append(SendAsync(protocol, Visitor.FarAway, null, $"XCLIENT LOGIN={Alice}", MailClient.Hello))));
    }

    private async Task<Credentials> CookieAsync(string user)
    {
        var cookie = new Credentials("cookie", user, await _visitor.SignInAsync(_keys.Of(user).First()));
        await AllowedAsync(user, [cookie]);
        return cookie;
    }

    private Task AllowedAsync(string user, IEnumerable<Credentials> all) =>
        VisitAsync(all, attempt => _oracle.Allowed(attempt, user, "login"), sender: user);

    private Task RefusedAsync(string what, IEnumerable<Credentials> all) =>
        VisitAsync(all, attempt => _oracle.Refused(attempt, what));

    // Tries each of the credentials at each way in, by one of the mechanisms.
    private Task VisitAsync(
        IEnumerable<Credentials> all, Action<Attempt> judge, string[]? ways = null, string[]? commands = null,
        string? sender = null)
    {
        async Task VisitAsync(string way, string mechanism, Credentials given)
        {
            var from = sender ?? (given.Name.Contains('@') && !given.Name.Contains('*') ? given.Name : "");
            var visit = await _visitor.LogInAsync(way, mechanism, given, from, commands ?? []);
            judge(new(way, mechanism, given, commands ?? [], visit));
        }

        return Task.WhenAll(
            from given in all
            from way in ways ?? _visitor.Ways
            let mechanisms = _visitor.MechanismsFor(way, given)
            where mechanisms.Length > 0
            select VisitAsync(way, mechanisms[_random.Next(mechanisms.Length)], given));
    }

    private ProxyConfig Load() => ConfigurationLoader.Load<ProxyConfig>(site.File, []);

    private async Task<bool> CommandAsync(params string[] words)
    {
        var (exit, output, _) = await InProcess.RunAsync([.. words, "--config", site.File]);
        _outputs.Enqueue(($"the output of {words[0]}", output));
        _oracle.Remarks.Enqueue($"{string.Join(' ', words)}: {output}");
        return exit == 0;
    }

    private async Task WithProxyAsync(ProxyConfig config, Func<Task> useAsync)
    {
        var log = new RecordingLogger();
        using var loggers = LoggerFactory.Create(builder => builder
            .AddProvider(log.AsProvider()).SetMinimumLevel(LogLevel.Warning)
            .AddFilter("MailProxy", plan.LogsAll ? LogLevel.Trace : LogLevel.Information));
        var source = new ConfigSource<ProxyConfig>(site.File, Load);
        var node = await ProxyHost.StartAsync(config, source, loggers, false, TimeProvider.System, default);
        await using (var proxy = (ProxyHost)node)
        {
            _visitor = new(plan, site, proxy, replies => _outputs.Enqueue(("a reply", replies)));
            foreach (var user in plan.FirstUsers)
            {
                var given = new Credentials("password", user, site.People.PasswordOf(user));
                await VisitAsync([given], attempt => _oracle.Allowed(attempt, user));
            }

            await useAsync();
            await ReadAsync("the metrics", proxy.Http.AdminEndPoint!.Port, "/metrics");
            await ReadAsync("the health check", proxy.Http.AdminEndPoint.Port, "/readyz?verbose");
            await ReadAsync("the admin API", site.AdminPort, "/v1/logins");
        }

        var lines = string.Join('\n', log.Entries.Select(entry => $"{entry.Level}: {entry.Text} {entry.Exception}"));
        _outputs.Enqueue(("the log", lines));
        _oracle.Remarks.Enqueue(lines);
    }

    private async Task ReadAsync(string place, int port, string path)
    {
        var token = $"Authorization: Bearer {site.People.Secret("the admin token")}";
        var answer = await Visitor.RequestAsync(port, $"GET {path}", [token]);
        Assert.StartsWith("HTTP/1.1 200", answer, StringComparison.Ordinal);
        _outputs.Enqueue((place, answer));
    }
}
