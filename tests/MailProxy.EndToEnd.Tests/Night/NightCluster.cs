using System.Text.Json.Nodes;
using MailKit.Net.Smtp;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Relaying;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.EndToEnd.Tests.Shipped;
using MailProxy.Testing;
using MimeKit;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>An installed cluster with a relay, and users on both stores. In its full form, the directory is PostgreSQL, and store-2 has a small disk.</summary>
internal sealed class NightCluster : IAsyncDisposable
{
    private readonly TempDirectory _disk = new();
    private bool _isMounted;

    public InstalledCluster Cluster { get; private set; } = null!;

    public PostgresServer? Directory { get; private set; }

    public SmtpSink Relay { get; private set; } = null!;

    public List<string> MetricsAddresses { get; } = [];

    public static async Task<NightCluster> StartAsync(bool isFull)
    {
        ForeignProgram.Require("smtp-sink");
        var night = new NightCluster();
        try
        {
            await night.InstallAsync(isFull);
            return night;
        }
        catch
        {
            await night.DisposeAsync();
            throw;
        }
    }

    public async Task RestartRelayAsync(params string[] options)
    {
        await Relay.DisposeAsync();
        Relay = await SmtpSink.StartAsync(Relay.Port, options);
    }

    public async Task ResizeDiskAsync(string size) => (await ForeignProgram.RunAsync("mount", ["-o", $"remount,size={size}", _disk.Path])).Expect(0);

    /// <summary>Runs <c>mailproxy status</c> in a terminal on the proxy's machine.</summary>
    public async Task<(int Exit, string Output)> StatusAsync()
    {
        await using var status = MailProxyProcess.Start("status", "--config", Cluster.File($"{InstalledCluster.Public}.json"));
        return (await status.ExitAsync(), status.Output);
    }

    /// <summary>Sends one message to so many addresses in another domain.</summary>
    public async Task SubmitAsync(string user, int recipients)
    {
        using var client = new SmtpClient { Timeout = 20_000 };
        MailClients.Trust(client, Cluster.Authority);
        await client.ConnectAsync("localhost", Cluster.Port(465), SecureSocketOptions.SslOnConnect);
        await client.AuthenticateAsync(user, "secret");
        using var message = new MimeMessage { From = { new MailboxAddress("", user) }, Subject = "hello", Body = new TextPart("plain") { Text = "hello" } };
        message.To.AddRange(Enumerable.Range(0, recipients).Select(_ => new MailboxAddress("", $"{Guid.NewGuid():N}@far.example")));
        await client.SendAsync(message);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { Cluster, Relay, Directory })
        {
            await (part?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        await (_isMounted ? ForeignProgram.RunAsync("umount", [_disk.Path]) : Task.CompletedTask);
        _disk.Dispose();
    }

    private async Task InstallAsync(bool isFull)
    {
        Relay = await SmtpSink.StartAsync(HeldPort.Take());
        if (isFull)
        {
            (await ForeignProgram.RunAsync("mount", ["-t", "tmpfs", "-o", "size=8g", "tmpfs", _disk.Path])).Expect(0);
            _isMounted = true;
            Directory = await PostgresServer.StartAsync();
            await Directory.ExecuteAsync(ShippedFile.Read("config", "sql", "postgresql.sql"));
        }

        Cluster = await InstalledCluster.StartAsync(users: 40, change: Change);
        await (Directory?.ExecuteAsync(
            "INSERT INTO mailproxy.domains VALUES ('example.org'); INSERT INTO mailproxy.users (name, password) VALUES "
            + string.Join(", ", Cluster.Users.Select(user => $"('{user}', '{{PLAIN}}secret')"))) ?? Task.CompletedTask);
        foreach (var user in Cluster.Users.Skip(20))
        {
            await Cluster.Consul.WriteAsync($"users/{user}", "store-2");
        }

        await Eventually.TrueAsync(async () => await Cluster.StoreOfAsync(Cluster.Users[^1]) == "store-2");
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
            config[nameof(Directory)] = new JsonObject
            {
                ["Provider"] = "postgresql",
                ["Sql"] = new JsonObject { ["ConnectionString"] = Directory.Owner.Replace("Pooling=false;", "", StringComparison.Ordinal) },
            };
        }

        config[nameof(Relay)] = new JsonObject { ["Smarthost"] = $"127.0.0.1:{Relay.Port}", ["SmarthostTls"] = "none" };
        config["Http"] ??= new JsonObject { ["Admin"] = $"127.0.0.1:{HeldPort.Take()}" };
        MetricsAddresses.Add((string)config["Http"]!["Admin"]!);
    }
}
