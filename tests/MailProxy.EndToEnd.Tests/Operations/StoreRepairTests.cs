using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>The commands of docs/store-repair.md.</summary>
public sealed class StoreRepairTests : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private StoreProcess? _store;

    public async ValueTask DisposeAsync()
    {
        await (_store?.KillAsync() ?? Task.CompletedTask);
        _folder.Dispose();
    }

    [Theory]
    [InlineData("heap", "heap", Traits = [Tier.Name, Tier.Walk])]
    [InlineData("hashed", "messages", Traits = [Tier.Name, Tier.Slow])]
    public async Task Damage_is_named_while_the_store_runs_and_the_last_good_backup_mends_it(string engine, string contents)
    {
        var (store, backup) = (_store = new(_folder.Path, engine), _folder.File("backup.tar"));
        await store.StartAsync();
        foreach (var token in new[] { "m1", "m2", "m3" })
        {
            Assert.True(await store.TryDeliverAsync(token));
        }

        Assert.EndsWith("Nothing is damaged.", (await store.RunAsync("verify")).Expect(0).Output.Trim(), StringComparison.Ordinal);
        (await store.RunAsync("backup", backup)).Expect(0);
        var path = System.IO.Directory.GetFiles(Path.Combine(store.Data, contents), "*", SearchOption.AllDirectories)
            .Single(file => File.ReadAllText(file).Contains("body of m2", StringComparison.Ordinal));
        using (var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.Write(file, "B"u8, File.ReadAllBytes(path).AsSpan().IndexOf("body of m2"u8));
        }

        var damaged = Assert.Single(JsonNode.Parse((await store.RunAsync("verify", "--json")).Expect(1).Output)!["damaged"]!.AsArray())!;
        Assert.Equal((StoreProcess.User, "INBOX", 2), ((string)damaged["user"]!, (string)damaged["mailbox"]!, (int)damaged["uid"]!));
        for (var night = 0; night < 2; night++)
        {
            Assert.Contains($"Damaged: {StoreProcess.User}, INBOX, UID 2", (await store.RunAsync("backup", backup)).Expect(1).Errors, StringComparison.Ordinal);
        }

        var good = Assert.Single(System.IO.Directory.GetFiles(_folder.Path, "backup.tar.before-damage-*"));
        Assert.Contains("1 damaged ones replaced", (await store.RunAsync("repair", good)).Expect(0).Output, StringComparison.Ordinal);

        await store.KillAsync();
        File.Delete(Path.Combine(store.Data, "db", "CURRENT"));
        Assert.Contains("Run mailproxy store repair", (await store.RunAsync("verify")).Expect(1).Errors, StringComparison.Ordinal);
        (await store.RunAsync("repair", "--rolled-back")).Expect(0);
        Assert.Contains("It is kept as", (await store.RunAsync("backup", backup)).Expect(0).Errors, StringComparison.Ordinal);
        (await store.RunAsync("backup", backup)).Expect(0);
        Assert.Single(System.IO.Directory.GetFiles(_folder.Path, "backup.tar.before-repair-*"));
        await store.StartAsync();
        Assert.True(await store.TryDeliverAsync("m4"));
        Assert.Equal(["1 m1", "2 m2", "3 m3", "later m4"], (await store.TryReadAsync())!.Select(one => $"{(one.Key.Uid > 100_000 ? "later" : one.Key.Uid)} {one.Value}"));
    }
}
