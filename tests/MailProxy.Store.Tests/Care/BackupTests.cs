using System.Formats.Tar;
using System.Text;
using System.Text.RegularExpressions;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Filters;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Engine;
using MailProxy.Store.Tests.Moves;
using MailProxy.Store.Tests.Sieve;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Care;

public sealed class BackupTests
{
    [Theory]
    [InlineData(EngineKind.Heap, EngineKind.Hashed)]
    [InlineData(EngineKind.Hashed, EngineKind.Database, Traits = [Tier.Name, Tier.Servers])]
    public async Task A_running_store_is_restored_into_an_empty_one_with_its_uids(EngineKind from, EngineKind to)
    {
        await using var source = await OpenAsync(options => options.Engine = from);
        await using var target = await OpenAsync(options => options.Engine = to);
        await RandomMoveTests.ActAsync(source, new Random(5), 200);
        await source.DeliverAsync("Subject: large\r\n" + new string('x', 700_000), Alice, Bob);
        await source.DeliverAsync("", Bob);

        var backup = await BackUpAsync(source, null);
        var (first, second) = (await RestoreAsync(target, backup), await RestoreAsync(target, backup));

        Assert.Equal((0, first.Messages), (second.Messages, second.Skipped));
        foreach (var user in new[] { Alice, Bob })
        {
            Assert.Subset(await LinesAsync(target, user), await LinesAsync(source, user));
        }
    }

    [Fact]
    public async Task The_pop3_ids_of_another_server_are_restored()
    {
        await using var source = await OpenAsync();
        await using var target = await OpenAsync();
        await using var desk = new MailDesk(source.Engine, ownsEngine: false);
        MailItem[] items =
        [
            new MailboxItem(Alice, "INBOX", SpecialUse.None, 5, 3) { Uidls = new(5, null, new Dictionary<uint, string> { [2] = "foreign" }) },
            new MessageItem(2, MessageFlags.None, [], DateTimeOffset.UnixEpoch) { Content = new MemoryStream("old"u8.ToArray()) },
        ];
        await desk.ImportAsync(items.ToAsyncEnumerable(), new(), Stop);

        await RestoreAsync(target, await BackUpAsync(source, null));

        var mail = await target.Engine.OpenUserAsync(Alice, Stop);
        Assert.Equal("foreign", mail.ReadUidls()?.Of(mail.ReadMarks()["INBOX"].UidValidity, 2));
    }

    [Theory]
    [InlineData("Trash", true)]
    [InlineData("INBOX", false)]
    public async Task A_mailbox_takes_its_uidvalidity_only_from_one_that_never_had_mail(string twin, bool isTaken)
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync("one", Alice);
        var mail = await store.Engine.OpenUserAsync(Alice, Stop);
        var wanted = mail.ReadMarks()[twin].UidValidity;
        await using var desk = new MailDesk(store.Engine, ownsEngine: false);

        await desk.ImportAsync(new MailItem[] { new MailboxItem(Alice, "Old", SpecialUse.None, wanted, 1) }.ToAsyncEnumerable(), new(), Stop);

        var marks = mail.ReadMarks();
        Assert.Equal(isTaken, marks["Old"].UidValidity == wanted);
        Assert.Distinct(marks.Values.Select(one => one.UidValidity));
    }

    [Theory]
    [InlineData(5u, uint.MaxValue, 1u)]
    [InlineData(5u, 2u, uint.MaxValue - 1)]
    [InlineData(uint.MaxValue, 2u, 1u)]
    public async Task Imported_numbers_at_the_end_of_their_range_leave_room_for_new_mail(uint uidValidity, uint uidNext, uint uid)
    {
        await using var store = await OpenAsync();
        await using var desk = new MailDesk(store.Engine, ownsEngine: false);
        MailItem[] items =
        [
            new MailboxItem(Alice, "INBOX", SpecialUse.None, uidValidity, uidNext),
            new MessageItem(uid, MessageFlags.None, [], DateTimeOffset.UnixEpoch) { Content = new MemoryStream("old"u8.ToArray()) },
        ];

        await desk.ImportAsync(items.ToAsyncEnumerable(), new(), Stop);
        await store.DeliverAsync("new", Alice, Bob);

        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal(("old", "new"), (await ContentAsync(inbox, Uids(inbox)[0]), await ContentAsync(inbox, Uids(inbox)[1])));
        Assert.InRange(inbox.Snapshot.UidNext, 3u, (uint)int.MaxValue);
    }

    [Fact]
    public async Task Sieve_scripts_are_restored_and_replace_none()
    {
        await using var source = await OpenAsync();
        await using var target = await OpenAsync();
        await source.SetScriptAsync("fileinto 'Junk';");
        var backup = await BackUpAsync(source, null);

        await RestoreAsync(target, backup);
        await target.FilterAsync();
        await target.SetScriptAsync("fileinto 'Trash';");
        await RestoreAsync(target, backup);
        await target.FilterAsync();

        Assert.Equal("Junk, Trash", await target.PlacesAsync());
    }

    [Fact]
    public async Task A_restore_brings_back_only_what_was_deleted()
    {
        await using var store = await OpenAsync();
        await using var inbox = await store.MailboxAsync(Alice);
        foreach (var content in new[] { "one", "two", "two", "six" })
        {
            await store.AppendAsync(inbox, content, MessageFlags.Seen, "word");
        }

        await store.DeliverAsync("Bob's", Bob);
        var backup = await BackUpAsync(store, Alice);
        await inbox.ExpungeAsync([1, 3], Stop);

        Assert.Equal(2, (await RestoreAsync(store, backup)).Messages);
        Assert.Equal([2u, 4u, 5u, 6u], Uids(inbox));
        Assert.Equal(("one", "two", "word"), (await ContentAsync(inbox, 5), await ContentAsync(inbox, 6), inbox.Snapshot.Messages[3].Keywords[0]));
        Assert.DoesNotContain("Bob's", Encoding.Latin1.GetString(backup), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_that_is_moved_during_the_backup_is_in_it()
    {
        await using var store = await OpenAsync();
        await using var trash = await store.MailboxAsync(Alice, "Trash");
        await store.AppendAsync(trash, "moving");
        List<string> found = [];
        await foreach (var item in new MailDesk(store.Engine, ownsEngine: false).ReadAsync(new(MailRequestKind.Backup), Stop))
        {
            if (item is MailboxItem { Name: "Sent" })
            {
                await trash.MoveAsync([1], "Archive", Stop);
            }

            found.AddRange(item.Content is null ? [] : [await new StreamReader(item.Content).ReadToEndAsync(Stop)]);
        }

        Assert.Equal(["moving"], found);
    }

    [Fact]
    public async Task Damage_and_refusals_are_errors_that_say_what_is_wrong()
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync("Subject: the content\r\n", Alice);
        var backup = await BackUpAsync(store, null);
        var at = backup.AsSpan().IndexOf("the content"u8);
        await using var target = await OpenAsync(options => options.MaxMessageOctets = 5);

        Assert.Contains("ends too early", await ErrorAsync(() => RestoreAsync(store, backup[..(at + 3)])), StringComparison.Ordinal);
        Assert.Contains("ends too early", await ErrorAsync(() => RestoreAsync(store, [])), StringComparison.Ordinal);
        Assert.Contains("does not match", await DamageAsync(store, [.. backup[..at], 0, .. backup[(at + 1)..]]), StringComparison.Ordinal);
        Assert.Contains("no backup", await ErrorAsync(() => RestoreAsync(store, Encoding.ASCII.GetBytes(new string('x', 5_000)))), StringComparison.Ordinal);
        Assert.Contains("INBOX/1.eml in the backup: It is larger than Store:MaxMessageOctets", await DamageAsync(target, backup), StringComparison.Ordinal);
        Assert.Contains("has no mail on this store", await ErrorAsync(() => BackUpAsync(store, Carol)), StringComparison.Ordinal);
        Assert.Equal(1, store.StoredLinks());

        static async Task<string> DamageAsync(TestStore into, byte[] file) => Assert.Single((await RestoreAsync(into, file)).Damaged).Problem;

        static async Task<string> ErrorAsync(Func<Task> work) => (await Assert.ThrowsAsync<IOException>(work)).Message;
    }

    [Theory]
    [InlineData("alice@example.org\",\"name")]
    [InlineData("Drafts\",\"INBOX")]
    [InlineData("important")]
    public async Task A_changed_letter_in_the_description_of_an_entry_is_damage(string text)
    {
        await using var store = await OpenAsync();
        await store.DeliverAsync("Subject: a\r\n", Alice);
        await using (var inbox = await store.MailboxAsync(Alice))
        {
            await inbox.StoreFlagsAsync([1], FlagChange.Add, MessageFlags.None, ["important"], null, Stop);
        }

        var backup = await BackUpAsync(store, null);
        backup[backup.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text))] ^= 2;
        var counts = await RestoreAsync(store, backup);

        Assert.Contains(
            counts.Problems.Concat(counts.Damaged.Select(one => one.Problem)), problem => problem.EndsWith("description is damaged.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_backup_can_be_unpacked_whatever_the_mailboxes_are_called()
    {
        string[] names = ["scripts", "..", new string('ü', 100) + "1", new string('ü', 100) + "2"];
        var items = names.SelectMany(name => new MailItem[]
        {
            new MailboxItem(Alice, name, SpecialUse.None, 1, 2),
            new MessageItem(1, MessageFlags.None, [], DateTimeOffset.UnixEpoch) { Content = new MemoryStream(Encoding.UTF8.GetBytes(name)) },
        });
        using var backup = new MemoryStream();
        await MailTar.WriteAsync(items.Append(new ScriptsItem(Alice, UserScripts.None)).ToAsyncEnumerable(), backup, new(), Stop);

        using var folder = new TempDirectory();
        backup.Position = 0;
        await TarFile.ExtractToDirectoryAsync(backup, folder.Path, overwriteFiles: false, Stop);
        Assert.Equal(names.Order(), Directory.GetFiles(folder.File(Alice), "1.eml", SearchOption.AllDirectories).Select(File.ReadAllText).Order());
    }

    // Dumps the mail, but leaves out everything that a restore changes. A restore loses mod-sequences, \Recent, and names without a mailbox. It also adds the
    // default mailboxes, which every new user gets.
    private static async Task<HashSet<string>> LinesAsync(TestStore store, string user) =>
    [
        .. (await MailDump.OfAsync(store, user)).Split('\n').Where(line => !line.StartsWith("MailboxInfo", StringComparison.Ordinal))
            .Select(line => Regex.Replace(Regex.Replace(line, @"^(  \d+) \d+ \d+ \d+$", "$1"), @"^(  \d+) \d+ (?=.*\[)", "$1 ")),
    ];

    private static async Task<byte[]> BackUpAsync(TestStore store, string? user)
    {
        await using var server = DeskServer.TryStart(store.Engine)!;
        await using var desk = (await DeskClient.TryConnectAsync(store.Data, Stop))!;
        using var file = new MemoryStream();
        await MailTar.WriteAsync(desk.ReadAsync(new(MailRequestKind.Backup, user), Stop), file, new(), Stop);
        return file.ToArray();
    }

    private static async Task<TransferCounts> RestoreAsync(TestStore store, byte[] backup)
    {
        await using var server = DeskServer.TryStart(store.Engine)!;
        await using var desk = (await DeskClient.TryConnectAsync(store.Data, Stop))!;
        var counts = new TransferCounts();
        await desk.ImportAsync(MailTar.ReadAsync(new MemoryStream(backup), null, Array.MaxLength, Stop), counts, Stop);
        return counts;
    }
}
