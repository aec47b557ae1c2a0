using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using MailKit.Net.Imap;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Nodes;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class HangUpTests
{
    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task Sighup_reads_certificates_again_and_ends_no_session()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGHUP.");
        using var folder = new TempDirectory();
        var portBase = PortBase.Find();
        await using var cluster = MailProxyProcess.Start("dev", "--one-process", "--port-base", portBase.ToString(CultureInfo.InvariantCulture), "--data", folder.File("d"));
        await cluster.SeeAsync("A mail cluster is running");
        using var before = await LogInAsync(portBase + 993);

        // An incomplete file changes nothing.
        var files = System.IO.Directory.EnumerateFiles(folder.File("d", "tls"), "*.pem").ToDictionary(file => file, File.ReadAllText);
        foreach (var file in files.Keys)
        {
            await File.WriteAllTextAsync(file, "-----BEGIN CERTIFICATE-----\nMIIB");
        }

        cluster.HangUp();
        await cluster.SeeAsync("TLS files were not reloaded, the previous ones stay in use: ");
        await before.NoOpAsync();
        using var after = await LogInAsync(portBase + 993);
        await after.NoOpAsync();
        foreach (var (file, text) in files)
        {
            await File.WriteAllTextAsync(file, text);
        }

        cluster.HangUp();
        await cluster.SeeAsync("TLS files were reloaded: ");
        await before.NoOpAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task Sighup_applies_what_a_store_can_change_and_names_what_needs_a_restart()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGHUP.");
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("master"), "master-secret\n");
        await using var store = MailProxyProcess.Start("store", "--config", await WriteAsync("information", "store-1.test"));
        await store.SeeAsync("Store store-1 serves");

        await WriteAsync("debug", "other.test");
        store.HangUp();
        await store.SeeAsync("was read again: Log:Level changed");
        await store.SeeAsync("these changes need a restart: Node:HostName");

        // A configuration with errors changes nothing, and every error is reported.
        await File.WriteAllTextAsync(folder.File("store.json"), "{ \"Listeners\": [], \"Nonsense\": 1 }");
        store.HangUp();
        var line = await store.SeeAsync("has errors, so the previous one stays in use");
        Assert.Contains("Nonsense: there is no such setting", line, StringComparison.Ordinal);
        Assert.Contains("Listeners: add at least one listener", line, StringComparison.Ordinal);

        async Task<string> WriteAsync(string level, string host)
        {
            var file = folder.File("store.json");
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new
            {
                Node = new { Name = "store-1", HostName = host },
                Store = new { Data = folder.File("store-1") },
                Listeners = new[] { new { Protocol = "imap", Address = "127.0.0.1", Port = 0, Tls = "none" } },
                Access = new { MasterUser = "proxy", MasterPasswordFile = folder.File("master"), AllowClearText = true },
                Consul = new { Address = "http://127.0.0.1:1" },
                Log = new { Level = level },
            }));
            return file;
        }
    }

    [Fact]
    public async Task A_signal_during_the_start_is_not_lost()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGHUP.");
        var node = new WaitingNode();
        var running = NodeRunner.RunAsync(() => node, async (_, _) =>
        {
            (await ForeignProgram.RunAsync("sh", ["-c", $"kill -HUP {Environment.ProcessId}"])).Expect(0);
            return node;
        });
        Assert.Equal(1, await running.WaitAsync(TimeSpan.FromSeconds(20)));
    }

    [SuppressMessage("Security", "CA5359", Justification = "Whose certificate it is matters elsewhere.")]
    private static async Task<ImapClient> LogInAsync(int port)
    {
        var client = new ImapClient { CheckCertificateRevocation = false, ServerCertificateValidationCallback = (_, _, _, _) => true };
        await client.ConnectAsync("127.0.0.1", port, SecureSocketOptions.SslOnConnect);
        await client.AuthenticateAsync("alice@example.org", "secret");
        return client;
    }

    // A node that fails as soon as it is told to reload its files.
    private sealed class WaitingNode : INode
    {
        private readonly TaskCompletionSource _reloaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Failed => _reloaded.Task;

        public void Reload() => _reloaded.TrySetResult();

        public Task StopAsync() => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
