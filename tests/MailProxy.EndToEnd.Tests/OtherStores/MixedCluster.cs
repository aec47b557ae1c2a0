using System.Globalization;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>An installed cluster to which tests add Dovecots and a Cyrus, with the settings of the documentation.</summary>
public sealed class MixedCluster : IAsyncLifetime
{
    public const string Maildir = "maildir:~/Maildir";
    public const string Mdbox = "mdbox:~/mdbox";

    private static readonly string CyrusPrograms = ShippedFile.Path("TestResults", "cyrus", "usr", "lib", "cyrus", "bin");

    private readonly TempDirectory _folder = new();
    private readonly Dictionary<string, (int Imaps, int Pop3)> _sources = [];
    private InstalledCluster? _installed;
    private PageCyrus? _cyrus;
    private int _users;

    internal Dictionary<string, DovecotServer> Dovecots { get; } = [];

    /// <summary>Skips the test if a program is missing.</summary>
    internal InstalledCluster Cluster
    {
        get
        {
            Assert.SkipWhen(_installed is null, "needs a real Consul and Dovecot");
            return _installed;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (ConsulProcess.Binary is not null && Programs.Has("dovecot") && File.Exists(DovecotOptions.SieveProgram))
        {
            File.SetUnixFileMode(_folder.Path, (UnixFileMode)0b111_001_001);
            _installed = await InstalledCluster.StartAsync(users: 60, hasOtherStores: true);
            File.Copy(_installed.Authority, _folder.File("stores-ca.pem"));
            File.SetUnixFileMode(_folder.File("stores-ca.pem"), (UnixFileMode)0b110_100_100);

            // Written once: a Dovecot that has just started may still be reading it.
            await File.WriteAllTextAsync(_folder.File("doveadm.password"), InstalledCluster.DoveadmPassword);
            _sources["store-1"] = (_installed.StorePorts[("store-1", 993)], 0);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { _cyrus, _installed }.Concat(Dovecots.Values))
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        _folder.Dispose();
    }

    /// <summary>Returns a user whom no other test has, pinned to a store.</summary>
    internal async Task<string> TakeUserAsync(string store, string? user = null)
    {
        await PinAsync(user ??= Cluster.Users[_users++], store);
        return user;
    }

    internal async Task PinAsync(string user, string store)
    {
        await Cluster.Consul.WriteAsync($"users/{user}", store);
        await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(user) == store);
    }

    /// <summary>Starts a Dovecot, unless one has this name already. Returns its name.</summary>
    /// <param name="importsFrom">The store at which this Dovecot logs in itself, as docs/moving-in.md sets it up.</param>
    /// <param name="dsyncBy">Returns the port to register in place of the port dsync.</param>
    /// <param name="hasDoveadm">False for a Dovecot that stands for any IMAP server.</param>
    internal async Task<string> DovecotAsync(
        string id, string location = Maildir, string? importsFrom = null, bool hasDoveadm = true, string more = "", string? capacity = null,
        bool keepsOddUidls = false, Func<int, int>? dsyncBy = null)
    {
        var cluster = Cluster;
        if (Dovecots.ContainsKey(id))
        {
            return id;
        }

        var first = PortBase.FindForDovecot();
        var (doveadm, dsync) = (HeldPort.Take(), HeldPort.Take());
        var moving = PageBlock.Read("moving-in.md", "Prepare a new Dovecot");
        var text = DovecotConfiguration.ForMoves(_folder.Path, dsync, doveadm)
            + PageBlock.Read("dovecot.md", "Less memory and CPU")[0].With("vmail", DovecotConfiguration.MailUser).Text
            + $"mail_location = {location}\n" + moving[0].Text
            + (importsFrom is null ? "" : (moving[1].Text + (keepsOddUidls ? moving[2].Text : "")).Replace("old.example.org", "localhost")
                .Replace("= 993", $"= {_sources[importsFrom].Imaps}").Replace("= 110", $"= {_sources[importsFrom].Pop3}")
                .Replace("mailproxy", DovecotOptions.MasterUser).Replace("MASTER-PASSWORD", DovecotOptions.MasterPassword));
        var server = Dovecots[id] = new DovecotServer(new DovecotOptions(_folder.File(id), first, DovecotTls.Required) { More = text + more });
        await server.InstallAsync(cluster.Issuer);
        _sources[id] = (first + 93, first + 10);
        await RegisterAsync(id, first + 43, first + 10, first + 24, first + 41, hasDoveadm ? [("doveadm", $"{doveadm}"), ("dsync", $"{dsyncBy?.Invoke(dsync) ?? dsync}")] : [], capacity);
        return id;
    }

    /// <summary>Starts the Cyrus of docs/stores.md, with an account for the proxies. Returns its name.</summary>
    internal async Task<string> CyrusAsync()
    {
        var cluster = Cluster;
        Assert.SkipUnless(File.Exists(Path.Combine(CyrusPrograms, "imapd")) && await Namespaces.CanMountAsync(), "needs root, and Cyrus from tests/install");
        if (_cyrus is null)
        {
            var folder = System.IO.Directory.CreateDirectory(_folder.File("cyrus")).FullName;
            Array.ForEach(["tls.crt", "tls.key", "proxies-ca.pem"], file => File.Copy(cluster.File(file), Path.Combine(folder, file)));
            Array.ForEach(["imapd", "pop3d"], file => File.Copy(Path.Combine(CyrusPrograms, file), Path.Combine(folder, file)));
            int[] ports = [.. Enumerable.Range(0, 5).Select(_ => HeldPort.Take())];
            _cyrus = await PageCyrus.StartAsync(folder, ports[2], ports[3], $$"""
                install -D -t /run/programs imapd pop3d
                sed -i 's/^proxyservers:.*/proxyservers: {{DovecotOptions.MasterUser}} proxy-1/; s/^lmtp_admins:.*/lmtp_admins: proxy-1/' /etc/imapd.conf
                printf 'sasl_pwcheck_method: auxprop\nsasl_auxprop_plugin: sasldb\nservername: cyrus\n' >> /etc/imapd.conf
                echo {{DovecotOptions.MasterPassword}} | saslpasswd2 -p -c -u cyrus {{DovecotOptions.MasterUser}}
                chown cyrus /etc/sasldb2
                cat > /run/services <<END
                imap cmd="/run/programs/imapd" listen="127.0.0.1:{{ports[0]}}"
                pop3 cmd="/run/programs/pop3d" listen="127.0.0.1:{{ports[1]}}"
                imaps cmd="/run/programs/imapd -s" listen="127.0.0.1:{{ports[4]}}"
                END
                sed -i -e '/SERVICES {/r /run/services' /etc/cyrus.conf
                """);
            _sources["cyrus"] = (ports[4], ports[1]);
            await RegisterAsync("cyrus", ports[0], ports[1], ports[2], ports[3], [], null);
        }

        return "cyrus";
    }

    internal async Task<string> DoveadmAsync(string store, params string[] arguments) =>
        await Copying.MovingDovecots.DoveadmAsync(Dovecots[store], arguments);

    /// <summary>Stores a message at a Dovecot, past the proxy.</summary>
    internal async Task SaveAsync(string store, string user, string id, string folder = "INBOX") => (await ForeignProgram.RunAsync(
        "doveadm", ["-c", Dovecots[store].Options.File, "save", "-u", user, "-m", folder], $"Message-ID: <{id}@example.net>\n\n{id}\n")).Expect(0);

    /// <summary>Runs a command, and adds the Dovecots' errors to a failure.</summary>
    internal async Task<string> RunAsync(int exit, params string[] arguments)
    {
        await using var command = Cluster.StartCommand(arguments);
        var exiting = command.ExitAsync();
        var code = await Record.ExceptionAsync(() => exiting) is null ? await exiting : -1;
        var errors = Dovecots.SelectMany(one => one.Value.Process.Output.Split('\n').Where(line => line.Contains("Error") || line.Contains("Fatal") || line.Contains("Panic"))
            .TakeLast(5).Select(line => $"{one.Key}: {line}"));
        Assert.True(code == exit, $"{string.Join(' ', arguments)} ended with {code}:\n{command.Output}\n{string.Join('\n', errors)}");
        return command.Output;
    }

    /// <summary>Moves a user, and waits until the proxy knows it.</summary>
    internal async Task<string> MoveAsync(string user, string to, params string[] options)
    {
        var output = await RunAsync(0, ["user", "move", user, to, .. options]);
        await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(user) == to);
        return output;
    }

    private async Task RegisterAsync(string id, int imap, int pop3, int lmtp, int sieve, (string, string)[] more, string? capacity)
    {
        var meta = new[] { ("imap", imap), ("pop3", pop3), ("lmtp", lmtp), ("sieve", sieve) }
            .Select(port => (port.Item1, port.Item2.ToString(CultureInfo.InvariantCulture))).Concat(more).ToDictionary();
        (meta["login"], meta["capacity"]) = (id == "cyrus" ? "external" : "master", capacity ?? "");
        await Cluster.Consul.RegisterAsync(id, meta);
        await Eventually.TrueAsync(async () => (await Cluster.AskAsync(InstalledCluster.Public, HttpMethod.Get, "/stores")).Body["stores"] is JsonArray stores
            && stores.Any(store => (string?)store!["id"] == id));
    }
}
