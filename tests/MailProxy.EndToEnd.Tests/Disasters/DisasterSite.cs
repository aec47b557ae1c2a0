using System.Text.Json.Nodes;
using MailKit.Net.Imap;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Mistakes;
using MailProxy.EndToEnd.Tests.Moves;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Disasters;

/// <summary>Two reference stores, two Dovecots, a proxy, and a real Consul with the documented policies. It knows all mail that was acknowledged.</summary>
internal sealed class DisasterSite : IAsyncDisposable
{
    private readonly Dictionary<string, int> _ports = SiteFiles.TakePorts("imap", "pop3", "sieve", "mx");
    private readonly Dictionary<string, List<string>> _mail = [];
    private readonly string _config;
    private MailProxyProcess? _proxy;
    private int _letters;

    public DisasterSite(IEnumerable<string> users)
    {
        Users = [.. users];
        Files = new(Consul.Address);
        _config = Files.WriteProxy(_ports);
        Stores = new()
        {
            ["store-1"] = new RealReference("store-1", Files["disk-1"], Files),
            ["store-2"] = new RealReference("store-2", Files["disk-2"], Files),
            ["maildir"] = new RealDovecot(new("maildir", Server.Maildir), Files["disk-3"], Flaw.None),
            ["mdbox"] = new RealDovecot(new("mdbox", Server.Mdbox), Files["disk-4"], Flaw.None),
        };
    }

    public GuardedConsul Consul { get; } = new();

    public SiteFiles Files { get; }

    public Dictionary<string, RealStore> Stores { get; }

    public List<string> Users { get; }

    public async Task StartAsync(Dictionary<string, string> homes)
    {
        await Consul.StartAsync();
        await Consul.IssueAsync(Files["proxy.token"], GuardedConsul.Policy("A proxy"));
        await Consul.IssueAsync(Files["store.token"], GuardedConsul.Policy("A reference store"));
        await Consul.IssueAsync(Files["operator.token"], GuardedConsul.Policy("An operator"));
        WriteDirectory(homes);
        await Task.WhenAll(Stores.Values.Select(store => (store as RealDovecot)?.InstallAsync(Files, Consul, Stores["store-1"]) ?? store.StartAsync()));
        await AwaitStoresAsync();
        await StartProxyAsync();
    }

    public void WriteDirectory(Dictionary<string, string> homes) => Files.WriteUsers(homes, Users);

    public async Task StartProxyAsync()
    {
        _proxy = SiteFiles.Start(["proxy"], _config);
        await _proxy.SeeAsync(" serves ");
    }

    public async Task StopProxyAsync()
    {
        await _proxy!.KillAsync();
        await _proxy.DisposeAsync();
        _proxy = null;
    }

    /// <summary>Registers the Dovecots, and waits until Consul lists all stores as healthy.</summary>
    public async Task AwaitStoresAsync()
    {
        foreach (var dovecot in Stores.Values.OfType<RealDovecot>())
        {
            await dovecot.RegisterAsync(Consul);
        }

        await Eventually.TrueAsync(async () => (await Consul.ListAsync("health/service/mail-store")).Count(IsUp) == Stores.Count, everyMilliseconds: 100);
    }

    /// <param name="line">The words after <c>mailproxy</c>.</param>
    public async Task<ProgramResult> RunAsync(string line)
    {
        await using var command = SiteFiles.Start(line.Split(' '), _config);
        return new(line, await command.ExitAsync(TimeSpan.FromMinutes(5)), command.StandardOutput, command.Output);
    }

    public async Task<string> DoAsync(string line) => (await RunAsync(line)).Expect(0).Output;

    public Task MoveAsync(string user, string store) => DoAsync($"user move {user} {store} --accept-new-uidls");

    /// <summary>Repeats each message until it is acknowledged, as a mail server does.</summary>
    public async Task DeliverAsync(params IEnumerable<string> users)
    {
        foreach (var user in users)
        {
            var id = $"letter-{++_letters}";
            await Eventually.TrueAsync(
                async () =>
                {
                    await using var sender = await MailSender.ConnectAsync(_ports["mx"]);
                    return (await sender.DeliverAsync("sender@example.net", [user], Letters.Message(id))).StartsWith('2');
                },
                everyMilliseconds: 200);
            _mail[user] = [.. _mail.GetValueOrDefault(user, []), id];
        }
    }

    /// <summary>Puts a message into the user's INBOX at a store, wherever the route leads.</summary>
    public async Task DeliverAtAsync(string store, string user)
    {
        var id = $"letter-{++_letters}";
        await AppendAtAsync(store, user, Letters.Message(id));
        _mail[user] = [.. _mail.GetValueOrDefault(user, []), id];
    }

    /// <summary>Unlike MailKit, curl sends the message octet for octet.</summary>
    public async Task AppendAtAsync(string store, string user, string message)
    {
        await File.WriteAllTextAsync(Files["message.eml"], message, TestContext.Current.CancellationToken);
        string[] login = ["--user", $"{DovecotOptions.MasterUser}:{DovecotOptions.MasterPassword}", "--sasl-authzid", user, "--login-options", "AUTH=PLAIN"];
        var inbox = $"imaps://127.0.0.1:{Stores[store].ImapsPort}/INBOX";
        (await ForeignProgram.RunAsync("curl", ["-sS", "--insecure", .. login, "--upload-file", Files["message.eml"], inbox])).Expect(0);
    }

    /// <summary>The proxy follows a new pin within moments, so each mailbox is waited for.</summary>
    public async Task RequireAllMailOnceAsync()
    {
        foreach (var user in Users)
        {
            var expected = string.Join(' ', _mail.GetValueOrDefault(user, []).Order());
            var shown = "";
            await Eventually.TrueAsync(
                async () => (shown = await ReadAsync(user)) == expected, () => $"{user} sees '{shown}', not '{expected}'.", everyMilliseconds: 200);
        }
    }

    public async Task<string> ReadAsync(string user)
    {
        using var imap = new ImapClient();
        try
        {
            await imap.ConnectAsync("127.0.0.1", _ports["imap"], SecureSocketOptions.None, TestContext.Current.CancellationToken);
            await imap.AuthenticateAsync(new SaslMechanismPlain(user, "secret"), TestContext.Current.CancellationToken);
            return string.Join(' ', Letters.IdsIn(await RealUser.ReadAllAsync(imap, isPublic: false)).Order());
        }
        catch (Exception exception) when (RealUser.IsRefusal(exception))
        {
            return exception.Message;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_proxy is not null)
        {
            await _proxy.DisposeAsync();
        }

        await Task.WhenAll(Stores.Values.Select(store => store.KillAsync()));
        await Consul.DisposeAsync();
        Files.Dispose();
    }

    private static bool IsUp(JsonNode service) => service["Checks"]!.AsArray().All(check => (string?)check!["Status"] != "critical");
}
