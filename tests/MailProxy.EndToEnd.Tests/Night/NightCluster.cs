using System.Text.Json.Nodes;
using MailKit.Net.Smtp;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Relaying;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MimeKit;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>
/// An installed cluster with a relay, and users on both stores. In its full form, the directory is PostgreSQL, store-2 has a small disk, and there are a
/// Dovecot, a milter, and a second proxy with its own copy of the directory.
/// </summary>
internal sealed class NightCluster : IAsyncDisposable
{
    public const string SecondProxy = "proxy-2";

    private readonly TempDirectory _disk = new();
    private readonly TempDirectory _folder = new();
    private bool _isMounted;

    public InstalledCluster Cluster { get; private set; } = null!;

    /// <summary>The users at the reference stores.</summary>
    public IReadOnlyList<string> Users => [.. Cluster.Users.Take(40)];

    public PostgresServer? Directory { get; private set; }

    public PostgresServer? Replica { get; private set; }

    public NightDovecot? Dovecot { get; private set; }

    public RecordingMilter? Milter { get; private set; }

    /// <summary>The IMAP port of the second proxy, with TLS.</summary>
    public int SecondPort { get; } = HeldPort.Take();

    /// <summary>Accounts that get mail, and are then closed.</summary>
    public static IReadOnlyList<string> Leavers { get; } = [.. Enumerable.Range(1, 10).Select(number => $"leaver{number}@example.org")];

    public SmtpSink Relay { get; private set; } = null!;

    public List<string> MetricsAddresses { get; } = [];

    public static async Task<NightCluster> StartAsync(bool isFull)
    {
        ForeignProgram.Require("smtp-sink");
        return await ClusterBuilder.StartAsync(new NightCluster(), night => night.InstallAsync(isFull));
    }

    public async Task RestartRelayAsync(params string[] options)
    {
        await Relay.DisposeAsync();
        Relay = await SmtpSink.StartAsync(Relay.Port, options);
    }

    /// <summary>Runs SQL in the directory and in its copy.</summary>
    public Task ChangeDirectoryAsync(string sql) => Task.WhenAll(Directory!.ExecuteAsync(sql), Replica!.ExecuteAsync(sql));

    public Task CloseLeaversAsync() => ChangeDirectoryAsync("DELETE FROM mailproxy.users WHERE name LIKE 'leaver%'");

    /// <summary>Starts a proxy like the first, with its own token for Consul.</summary>
    public async Task AddProxyAsync()
    {
        await Cluster.Consul.IssueAsync(Cluster.File("second.token"), GuardedConsul.Policy("A proxy"));
        var config = JsonNode.Parse(await File.ReadAllTextAsync(Cluster.File($"{InstalledCluster.Public}.json")))!;
        (config["Node"]!["Name"], config["Consul"]!["TokenFile"], config["Admin"]!["Port"]) = (SecondProxy, "second.token", HeldPort.Take());
        (config["Routing"]!["LastGood"]!["File"], config["History"]!["Folder"]) = ("second-routing.json", "second-history");
        config["Http"] = new JsonObject { ["Admin"] = $"127.0.0.1:{HeldPort.Take()}" };
        MetricsAddresses.Add((string)config["Http"]!["Admin"]!);
        foreach (var listener in config["Listeners"]!.AsArray())
        {
            listener!["Port"] = (int)listener["Port"]! == Cluster.Port(993) ? SecondPort : HeldPort.Take();
        }

        if (Replica is not null)
        {
            config[nameof(Directory)] = SectionOf(Replica);
        }

        await File.WriteAllTextAsync(Cluster.File($"{SecondProxy}.json"), config.ToJsonString());
        await StartSecondProxyAsync();
    }

    public Task StartSecondProxyAsync() =>
        (Cluster.Nodes[SecondProxy] = MailProxyProcess.Start("proxy", "--config", Cluster.File($"{SecondProxy}.json"))).SeeAsync(" serves ");

    public async Task ResizeDiskAsync(string size)
    {
        Assert.True(_isMounted, "Only the full form has a disk of its own.");
        (await ForeignProgram.RunAsync("mount", ["-o", $"remount,size={size}", _disk.Path])).Expect(0);
    }

    /// <summary>Runs <c>mailproxy status</c> in a terminal on the proxy's machine.</summary>
    public async Task<(int Exit, string Output)> StatusAsync()
    {
        await using var status = MailProxyProcess.Start("status", "--config", Cluster.File($"{InstalledCluster.Public}.json"));
        return (await status.ExitAsync(), status.Output);
    }

    /// <summary>Sends one message to so many addresses in another domain.</summary>
    public async Task SubmitAsync(string user, int recipients)
    {
        using var client = new SmtpClient { Timeout = 60_000 };
        MailClients.Trust(client, Cluster.Authority);
        await client.ConnectAsync("localhost", Cluster.Port(465), SecureSocketOptions.SslOnConnect);
        await client.AuthenticateAsync(user, "secret");
        using var message = new MimeMessage { From = { new MailboxAddress("", user) }, Subject = "hello", Body = new TextPart("plain") { Text = "hello" } };
        message.To.AddRange(Enumerable.Range(0, recipients).Select(_ => new MailboxAddress("", $"{Guid.NewGuid():N}@far.example")));
        await client.SendAsync(message);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { Cluster, Relay, Directory, Replica, Dovecot, Milter })
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        await (_isMounted ? ForeignProgram.RunAsync("umount", [_disk.Path]) : Task.CompletedTask);
        _disk.Dispose();
        _folder.Dispose();
    }

    private static JsonObject SectionOf(PostgresServer server) => new()
    {
        ["Provider"] = "postgresql",
        ["Sql"] = new JsonObject { ["ConnectionString"] = server.Owner.Replace("Pooling=false;", "", StringComparison.Ordinal) },
    };

    private async Task InstallAsync(bool isFull)
    {
        Relay = await SmtpSink.StartAsync(HeldPort.Take());
        if (isFull)
        {
            Assert.True(await Namespaces.AreOwnAsync("--mount"), "This would mount a disk on the host. Use tests/chaos/night.");
            (await ForeignProgram.RunAsync("mount", ["-t", "tmpfs", "-o", "size=8g", "tmpfs", _disk.Path])).Expect(0);
            _isMounted = true;
            (Directory, Replica) = (await PostgresServer.StartAsync(), await PostgresServer.StartAsync());
            await ChangeDirectoryAsync(ShippedFile.Read("config", "sql", "postgresql.sql"));
            Milter = await RecordingMilter.StartAsync(_folder, _folder.File("milter"));
        }

        Cluster = await InstalledCluster.StartAsync(users: 40, hasOtherStores: isFull, change: Change);
        if (isFull)
        {
            var rows = Users.Concat(Leavers).Select(user => $"('{user}', '{{PLAIN}}secret', NULL)")
                .Concat(NightDovecot.Users.Concat(NightDovecot.Full).Select(user => $"('{user}', '{{PLAIN}}secret', '{NightDovecot.Id}')"));
            await ChangeDirectoryAsync(
                $"INSERT INTO mailproxy.domains VALUES ('example.org'); INSERT INTO mailproxy.users (name, password, home) VALUES {string.Join(", ", rows)};"
                + "CREATE TABLE mailproxy.saved AS SELECT * FROM mailproxy.users WHERE name NOT LIKE 'leaver%'");
            await (Dovecot = new()).StartAsync(Cluster);
            await AddProxyAsync();
            await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(NightDovecot.Users[0]) == NightDovecot.Id);
            foreach (var user in NightDovecot.Users.Concat(Leavers))
            {
                await Cluster.DeliverAsync(user, "first");
            }
        }

        foreach (var user in Users.Skip(20))
        {
            await Cluster.Consul.WriteAsync($"users/{user}", "store-2");
        }

        await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(Users[^1]) == "store-2");
        Assert.Equal("store-1", await Cluster.StoreOfAsync(Cluster.Users[0]));
    }

    private void Change(JsonNode config, string node)
    {
        if (node.StartsWith("store", StringComparison.Ordinal))
        {
            config["Store"]!["MinFreeOctets"] = _isMounted ? 1L << 30 : 1L << 20;
            config["Store"]!["Data"] = Path.Combine(node == "store-2" ? _disk.Path : Path.GetDirectoryName((string)config["Store"]!["Data"]!)!, node);
            (config["Tls"]!["Certificate"], config["Tls"]!["Key"]) = node == "store-2" ? ("store-2.crt", "store-2.key") : ("tls.crt", "tls.key");
            return;
        }

        if (Directory is not null)
        {
            config[nameof(Directory)] = SectionOf(Directory);
            var milter = new JsonObject { ["Name"] = "spam", ["Address"] = $"unix:{_folder.File("milter")}", ["Submission"] = false, ["OnFailure"] = "accept" };
            config[nameof(Milter)] = new JsonObject { ["Servers"] = new JsonArray(milter) };
        }

        config[nameof(Relay)] = new JsonObject { ["Smarthost"] = $"127.0.0.1:{Relay.Port}", ["SmarthostTls"] = "none" };
        config["Http"] ??= new JsonObject { ["Admin"] = $"127.0.0.1:{HeldPort.Take()}" };
        MetricsAddresses.Add((string)config["Http"]!["Admin"]!);
    }
}
