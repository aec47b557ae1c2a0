using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>The subcommands of <c>mailproxy store</c>, as described in docs/store-engines.md and docs/store-care.md.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class StoreCareTests : IDisposable
{
    private const string Alice = "alice@example.org";

    private readonly TempDirectory _folder = new();
    private readonly int _lmtp = HeldPort.Take();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Mail_is_imported_archived_backed_up_converted_and_restored()
    {
        ForeignProgram.Require("swaks", "tar");
        await using var minio = MinioServer.IsInstalled ? new MinioServer() : null;
        await (minio?.StartAsync() ?? Task.CompletedTask);
        Configure(minio is null ? new { Target = "store" } : new { Target = "s3", minio.Url, Bucket = "archive", minio.CredentialsFile });
        System.IO.Directory.CreateDirectory(_folder.File("Maildir/cur"));
        await File.WriteAllTextAsync(_folder.File("Maildir/cur/1.host:2,S"), "Subject: imported\n\ntext\n");

        await using (var store = MailProxyProcess.Start("store", "--config", _folder.File("store.json")))
        {
            await store.SeeAsync(" serves ");
            await ForeignProgram.RunAsync(
                "swaks", ["--protocol", "LMTP", "--server", $"127.0.0.1:{_lmtp}", "--from", "a@example.net", "--to", Alice, "--body", "delivered"]);
            Assert.Contains("Imported 1 message (", await RunAsync(0, "import", Alice, _folder.File("Maildir")), StringComparison.Ordinal);
            Assert.Contains("has 2 messages", await RunAsync(0, "backup", _folder.File("backup.tar")), StringComparison.Ordinal);
            Assert.Contains("in use by another process", await RunAsync(1, "convert", "maildir"), StringComparison.Ordinal);
            await Eventually.TrueAsync(() => minio?.Objects != 0, () => store.Output, everyMilliseconds: 100);

            var archived =
                JsonNode.Parse(await RunAsync(0, "archive", Alice, "--since", "2020-01-01", "--save", _folder.File("saved"), "--json"))!["messages"]!;
            Assert.Contains(
                "delivered", await File.ReadAllTextAsync(_folder.File($"saved/{Assert.Single(archived.AsArray())!["id"]}.eml")), StringComparison.Ordinal);
            store.Interrupt();
            await store.ExitAsync();
        }

        var unpacked = (await ForeignProgram.RunAsync("tar", ["-xOf", _folder.File("backup.tar"), $"{Alice}/INBOX/2.eml"])).Expect(0);
        Assert.Equal(("Subject: imported", ""), (unpacked.Output.Split('\r', '\n')[0], unpacked.Errors.Trim()));
        Assert.Contains("has the engine maildir now", await RunAsync(0, "convert", "maildir"), StringComparison.Ordinal);
        Assert.Equal(2, System.IO.Directory.GetFiles(_folder.File($"data/maildir/{Alice}/cur")).Length);
        System.IO.Directory.Delete(_folder.File("data"), recursive: true);
        Assert.Contains(
            "on the node that serves", await RunAsync(1, "restore", _folder.File("backup.tar"), "--set", "Pair:Role=second"), StringComparison.Ordinal);
        Assert.Contains("Restored 2 messages", await RunAsync(0, "restore", _folder.File("backup.tar"), "--user", Alice), StringComparison.Ordinal);
    }

    private void Configure(object archive) => File.WriteAllText(_folder.File("store.json"), JsonSerializer.Serialize(new
    {
        Node = new { Name = "store-1", HostName = "localhost", Address = "127.0.0.1" },
        Store = new { Data = "data", Archive = archive },
        Listeners = new[] { new { Protocol = "lmtp", Address = "127.0.0.1", Port = _lmtp, Tls = "none" } },
        Access = new { AllowClearText = true },
        Consul = new { Address = $"127.0.0.1:{HeldPort.Take()}" },
    }));

    private async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        var result = await ForeignProgram.RunAsync(
            MailProxyProcess.Command[0], [.. MailProxyProcess.Command[1..], "store", .. arguments, "--config", _folder.File("store.json")]);
        return exitCode == 0 ? result.Expect(0).Output : result.Expect(exitCode).Errors;
    }
}
