using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;
using static MailProxy.EndToEnd.Tests.OtherStores.MixedCluster;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>
/// Today's commands take up what those of version 1.1.0 have left. If OLDER_PROGRAM names that version's program, as
/// tests/deployment/mixed-versions does, it makes the data. Otherwise the test writes its formats.
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class EarlierReleaseTests(MixedCluster stores) : IClassFixture<MixedCluster>
{
    private const string Old = "earlier-1";
    private const string New = "earlier-2";

    private readonly IEarlierRelease _release = Environment.GetEnvironmentVariable("OLDER_PROGRAM") is { Length: > 0 } program
        ? new EarlierProgram(stores, program)
        : new EarlierFormats(stores);

    [Fact]
    public async Task A_purge_of_its_old_copy_brings_late_mail_and_sets_deleted_mail_aside()
    {
        var user = await TakeUserAsync(Old, "deleted", "kept");
        await _release.MoveAsync(user, Old, New);
        await stores.DoveadmAsync(New, "expunge", "-u", user, "mailbox", "INBOX", "uid", "1");
        await stores.SaveAsync(Old, user, "late");

        await stores.RunAsync(0, "user", "purge", user, "--from", Old);

        Assert.Equal(["kept", "late"], await stores.Cluster.IdsAsync(user));
        Assert.Empty((await stores.DoveadmAsync(Old, "search", "-u", user, "mailbox", "INBOX")).Trim());
        var file = Assert.Single(await FilesAsync(user))!;
        Assert.Equal(("deleted", 1), ((string?)file["cause"], (int)file["messages"]!));
    }

    [Fact]
    public async Task A_user_moves_back_over_its_old_copy()
    {
        var user = await TakeUserAsync(Old, "one");
        await _release.MoveAsync(user, Old, New);
        await stores.Cluster.DeliverAsync(user, "two");

        await stores.MoveAsync(user, Old);

        Assert.Equal(["one", "two"], await stores.Cluster.IdsAsync(user));
        Assert.Empty(await FilesAsync(user));
    }

    [Theory]
    [InlineData(Old, New, "--resume")]
    [InlineData(Old, New, "--abort")]
    [InlineData(Old, "store-2", "--resume")]
    [InlineData("store-1", "store-2", "--resume")]
    public async Task Its_unfinished_move_ends_with_all_mail(string from, string to, string option)
    {
        var user = await TakeUserAsync(from, "one", "two");
        await _release.BeginMoveAsync(user, from, to);

        await stores.RunAsync(0, "user", "move", user, option);

        await Eventually.TrueAsync(async () => await stores.Cluster.StoreOfAsync(user) == (option == "--resume" ? to : from));
        await stores.Cluster.DeliverAsync(user, "three");
        Assert.Equal(["one", "three", "two"], await stores.Cluster.IdsAsync(user));
        var (_, status) = await stores.Cluster.AskAsync(InstalledCluster.First, HttpMethod.Get, "/status");
        Assert.DoesNotContain(user, status["problems"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_set_aside_files_stay_after_their_end_until_they_are_restored_and_deleted()
    {
        var user = await TakeUserAsync(Old);
        await _release.SetAsideAsync(user, Old, New, "here");
        await EarlierFormats.WriteFileAsync(stores.Cluster.File("store-1/set-aside/moves"), user, "store-1", "at-store");
        var description = Assert.Single(System.IO.Directory.GetFiles(stores.Cluster.File("set-aside"), $"{user}_*.json"));
        var ended = JsonNode.Parse(await File.ReadAllTextAsync(description))!;
        Assert.NotNull(ended["ends"]);
        ended["ends"] = "2026-01-31T12:00:00+00:00";
        await File.WriteAllTextAsync(description, ended.ToJsonString());

        // Version 1.1.0 deleted ended files at each of these.
        await stores.RunAsync(0, "user", "purge", user, "--from", Old);
        await stores.RunAsync(0, "set-aside");

        var files = await FilesAsync(user);
        Assert.Equal([("deleted", null), ("deleted", null)], files.Select(file => ((string?)file!["cause"], (string?)file["ends"])));
        await stores.RunAsync(0, "set-aside", "restore", user);
        Assert.Equal(["at-store", "here"], await stores.Cluster.IdsAsync(user));
        var (_, answer) = await stores.Cluster.AskAsync(InstalledCluster.First, HttpMethod.Post, $"/set-aside/delete?user={user}");
        Assert.Equal(2, answer["deleted"]?.AsArray().Count);
        Assert.Empty(await FilesAsync(user));
    }

    private async Task<string> TakeUserAsync(string store, params string[] messages)
    {
        await stores.DovecotAsync(Old, Mdbox);
        await stores.DovecotAsync(New, Maildir);
        var user = await stores.TakeUserAsync(store);
        foreach (var id in messages)
        {
            await stores.Cluster.DeliverAsync(user, id);
        }

        return user;
    }

    private async Task<JsonArray> FilesAsync(string user) =>
        (await stores.Cluster.AskAsync(InstalledCluster.First, HttpMethod.Get, $"/set-aside?user={user}")).Body["files"]!.AsArray();
}
