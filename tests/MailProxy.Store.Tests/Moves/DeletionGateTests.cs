using MailProxy.MoveApi;
using MailProxy.Runtime;
using MailProxy.Store.Engine;
using MailProxy.Store.Tests.Repair;
using MailProxy.Store.Tests.Sieve;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Moves;

/// <summary>Alice begins with the messages a and b at the source. What does not depend on the engine runs on one.</summary>
public abstract class DeletionGateTests(EngineKind engine) : TwoStores(engine)
{
    private const string Move = "m-1";

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        await Source.Store.DeliverAllAsync("a", "b");
    }

    [Fact]
    public async Task A_message_that_is_damaged_at_the_live_store_does_not_count()
    {
        await MoveAsync(Source, Target);
        DamagedMessageTests.Spoil(Target.Store.Engine, "b");

        await PurgeAsync();

        Assert.Equal("doubtful: b", await AsideAsync(Source));
    }

    [Fact]
    public async Task Damage_in_the_old_copy_does_not_block_a_purge()
    {
        await MoveAsync(Source, Target);
        DamagedMessageTests.Spoil(Source.Store.Engine, "b");

        var result = await PurgeAsync();

        Assert.Equal((2, 1), (result.Messages, result.Damaged));
        Assert.All(result.Files, file => Assert.True(file.IsDoubtful));
    }

    private static async Task MoveAsync(MoveNode from, MoveNode to, string move = Move, bool skipDamaged = false)
    {
        var hold = (await from.Client.HoldAsync(Alice, new(move, 600), Stop)).Hold!;
        Assert.Null((await to.PullAsync(Alice, move, from, skipDamaged)).Error);
        await from.Client.FenceAsync(Alice, new(move, hold, new(to.Moves.StoreId, "localhost", 143, null, null)), Stop);
        await to.Client.ActivateAsync(Alice, new(move, hold), Stop);
    }

    private static async Task ExpungeAsync(MoveNode node, uint uid)
    {
        await using var inbox = await node.Store.MailboxAsync(Alice);
        await inbox.ExpungeAsync([uid], Stop);
    }

    private static async Task<string> TextOfAsync(IAsyncEnumerable<MailItem> items) =>
        string.Join(' ', await items.Where(item => item is MessageItem or ScriptsItem).Select(TextOf).ToListAsync(Stop));

    // A script's last command, or a message's token.
    private static string TextOf(MailItem item) => item is ScriptsItem scripts
        ? scripts.Scripts.Texts.Values.Single().TrimEnd()[^"keep;".Length..]
        : new StreamReader(item.Content!).ReadToEnd().Split('<', '@')[1];

    private static async Task<string> AsideAsync(MoveNode node)
    {
        List<string> files = [];
        foreach (var file in await node.Client.ListSetAsideAsync(Stop))
        {
            files.Add((file.Cause == SetAsideCauses.Deleted ? "deleted: " : "doubtful: ") + await TextOfAsync(node.Client.ReadSetAsideAsync(file.Name, Stop)));
        }

        return string.Join(", ", files.Order(StringComparer.Ordinal));
    }

    private static Task LoseDiskAsync(MoveNode node) => node.RestartAsync(() => Directory.Delete(node.Store.Data, recursive: true));

    private async Task<DeletionResult> PurgeAsync(bool isDryRun = false)
    {
        var live = await new StoreMailReader(Target.Client, Alice).DigestAsync(Stop);
        return await Source.Client.PurgeLeftBehindAsync(Alice, new DeletionRequest(Move, live, isDryRun), Stop);
    }

    public sealed class Heap() : DeletionGateTests(EngineKind.Heap);

    public sealed class Maildir() : DeletionGateTests(EngineKind.Maildir);

    [Trait(Tier.Name, Tier.Servers)]
    public sealed class Database() : DeletionGateTests(EngineKind.Database);

    public sealed class Hashed() : DeletionGateTests(EngineKind.Hashed)
    {
        private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

        protected override TimeProvider Clock => _time;

        [Fact]
        public async Task An_ordinary_move_with_a_purge_sets_nothing_aside()
        {
            await Source.Store.SetScriptAsync("keep;");
            await Target.PullWellAsync(Alice, Move, Source);
            await using (var inbox = await Source.Store.MailboxAsync(Alice))
            {
                await inbox.MoveAsync([1], "Junk", Stop);
            }

            await MoveAsync(Source, Target);
            var octets = 2 * Mail("a").Length;
            Assert.Equal(new(_time.GetUtcNow(), 2, octets), (await Source.Client.CopiesAsync(Alice, Stop)).Old);
            Assert.Equal(Source.Store.Engine.Kind == EngineKind.Maildir, (await Source.Client.CopiesAsync(Alice, Stop)).HasMaildirs);
            Assert.Equal(octets, (await Source.Client.TotalsAsync(Stop)).OldOctets);

            Assert.Equal(2, (await PurgeAsync()).Messages);
            Assert.Equal(("", ""), (await AsideAsync(Source), await AsideAsync(Target)));
            Assert.Empty((await Source.Client.ListLeftBehindAsync("", Stop)).Users);
        }

        [Fact]
        public async Task The_proof_for_a_large_mailbox_is_read_in_pages_and_accepted()
        {
            await MoveAsync(Source, Target);
            await using var inbox = await Target.Store.MailboxAsync(Alice);
            while (Uids(inbox).Count < 2_048)
            {
                await inbox.CopyAsync(Uids(inbox), "INBOX", Stop);
            }

            var live = await new StoreMailReader(Target.Client, Alice).DigestAsync(Stop);
            Assert.Equal(2_048, live.Folders.Sum(folder => folder.Messages.Count));
            Assert.Equal(0, (await PurgeAsync()).SetAside);
        }

        [Fact]
        public async Task What_the_user_has_deleted_is_kept_without_a_warning()
        {
            await Source.Store.SetScriptAsync("keep;");
            await MoveAsync(Source, Target);
            await ExpungeAsync(Target, 1);
            await Target.Store.SetScriptAsync("stop;");
            Assert.Equal((2, ""), ((await PurgeAsync(isDryRun: true)).SetAside, await AsideAsync(Source)));

            await PurgeAsync();

            Assert.Equal("deleted: a keep;", await AsideAsync(Source));
            Assert.Null(Source.Store.Engine.Examine());
        }

        [Fact]
        public async Task An_erasure_sets_all_aside_and_warns_until_it_is_restored()
        {
            await MoveAsync(Source, Target);
            var file = Assert.Single((await Source.Client.EraseAsync(Alice, Move, Stop)).Files);

            Assert.Empty((await PutBackAsync(Source.Store)).Problems);
            Assert.Equal("doubtful: a b", await AsideAsync(Source));
            Assert.Equal(StoreWarningCode.MoveSetAside, Source.Store.Engine.Examine()?.Code);
            await Source.Client.NoteRestoredAsync(file.Name, Stop);
            Assert.Null(Source.Store.Engine.Examine());
            await Assert.ThrowsAsync<StoreMoveException>(() => TextOfAsync(Source.Client.ReadSetAsideAsync($"../moves/{file.Name}", Stop)));
        }

        [Fact]
        public async Task A_set_aside_file_is_deleted_by_its_name_alone()
        {
            await MoveAsync(Source, Target);
            var file = Assert.Single((await Source.Client.EraseAsync(Alice, Move, Stop)).Files);
            Assert.False(await Source.Client.DeleteSetAsideAsync($"../moves/{file.Name}", Stop));
            Assert.False(await Source.Client.DeleteSetAsideAsync("*.tar", Stop));
            Assert.NotNull(Source.Store.Engine.Examine());

            Assert.True(await Source.Client.DeleteSetAsideAsync(file.Name, Stop));

            Assert.Empty(Directory.GetFiles(Source.Store.Engine.Parts.SetAside.Moves));
            Assert.Null(Source.Store.Engine.Examine());
            Assert.False(await Source.Client.DeleteSetAsideAsync(file.Name, Stop));
        }

        [Fact]
        public async Task Nothing_is_deleted_if_mail_cannot_be_set_aside()
        {
            await MoveAsync(Source, Target);
            await ExpungeAsync(Target, 1);
            await File.WriteAllTextAsync(Source.Store.Engine.Parts.SetAside.Folder, "in the way", Stop);

            await Assert.ThrowsAsync<StoreMoveException>(() => PurgeAsync());

            Assert.Equal("a b", await TextOfAsync(Source.Client.ReadMailAsync(Alice, Stop)));
        }

        [Fact]
        public async Task The_last_copy_is_refused_early_and_set_aside_by_an_activation()
        {
            await MoveAsync(Source, Target);
            await LoseDiskAsync(Target);
            await Target.Store.DeliverAllAsync("b", "c");
            await Source.PullWellAsync(Alice, "back", Target);

            var purge = await Assert.ThrowsAsync<StoreMoveException>(() => PurgeAsync());
            var back = await Assert.ThrowsAsync<StoreMoveException>(() => Source.Client.PrepareAsync(Alice, "back", Stop));
            Assert.Equal((RefusalCodes.Parted, RefusalCodes.Parted), (purge.Code, back.Code));
            Assert.Equal("a b c", await TextOfAsync(Source.Client.ReadMailAsync(Alice, Stop)));

            await MoveAsync(Target, Source, "back");
            Assert.Equal("doubtful: a", await AsideAsync(Source));
        }

        [Fact]
        public async Task A_move_back_sets_aside_before_its_hold_and_nothing_twice()
        {
            await MoveAsync(Source, Target);
            await ExpungeAsync(Target, 1);
            await Source.PullWellAsync(Alice, "back", Target);
            Assert.Single((await Source.Client.PrepareAsync(Alice, "back", Stop)).Files);

            await MoveAsync(Target, Source, "back");

            Assert.Equal(("deleted: a", "b"), (await AsideAsync(Source), await TokensAsync(Source.Store)));
        }

        [Fact]
        public async Task A_message_that_a_move_back_has_skipped_is_not_taken_for_deleted()
        {
            await MoveAsync(Source, Target);
            DamagedMessageTests.Spoil(Target.Store.Engine, "a");

            await MoveAsync(Target, Source, "back", skipDamaged: true);

            Assert.Equal("doubtful: a", await AsideAsync(Source));
        }

        [Fact]
        public async Task A_pass_and_a_drop_set_aside_what_the_source_no_longer_has()
        {
            await Source.Store.DeliverAllAsync("c");
            await Target.PullWellAsync(Alice, Move, Source);
            await ExpungeAsync(Source, 1);
            Assert.Single((await Target.PullWellAsync(Alice, Move, Source)).SetAside!);
            await ExpungeAsync(Source, 2);

            _time.Advance(TimeSpan.FromDays(2));
            Assert.Equal(1, await Target.Moves.DropStaleCopiesAsync(Stop));

            Assert.Equal("deleted: a, deleted: b", await AsideAsync(Target));
        }

        [Fact]
        public async Task A_source_that_was_put_back_and_has_equal_counters_loses_neither_message()
        {
            using var snapshot = new TempDirectory();
            await Source.RestartAsync(() => CopyFolder(Source.Store.Data, snapshot.Path));
            await Source.Store.DeliverAllAsync("c");
            await Target.PullWellAsync(Alice, Move, Source);
            await Source.RestartAsync(() => CopyFolder(snapshot.Path, Source.Store.Data));
            await Source.Store.DeliverAllAsync("d");

            await MoveAsync(Source, Target);

            Assert.Equal(("doubtful: c", "a b d"), (await AsideAsync(Target), await TokensAsync(Target.Store)));
            await Target.Store.Engine.DrainGarbageAsync();
            Assert.Equal(3, Target.Store.StoredLinks());
        }

        [Theory]
        [InlineData(false)]
        [InlineData(true)]
        public async Task A_pull_brings_messages_with_the_lowest_mod_sequence(bool isLaterPass)
        {
            if (isLaterPass)
            {
                await Target.PullWellAsync(Alice, Move, Source);
            }

            await Source.Store.DeliverAllAsync("c");
            await Source.Store.Engine.Parts.ChangeUserAsync(
                Alice,
                (group, user) =>
                {
                    // As in mail that came from a server without mod-sequences.
                    var inbox = user.Mailboxes["INBOX"].Mailbox!;
                    var message = inbox.FindPending(3, group.Database)!.Value;
                    inbox.SetPending(3, message with { Entry = message.Entry with { ModSeq = 1 } });
                    group.Touch(inbox);
                    return true;
                },
                Stop);

            await MoveAsync(Source, Target);

            Assert.Equal("a b c", await TokensAsync(Target.Store));
        }

        [Fact]
        public async Task A_new_uidvalidity_sets_aside_only_what_did_not_come_again()
        {
            await Source.Store.SetScriptAsync("keep;");
            await Target.PullWellAsync(Alice, Move, Source);
            _time.Advance(TimeSpan.FromMinutes(1));
            await LoseDiskAsync(Source);
            await Source.Store.DeliverAllAsync("b");

            await MoveAsync(Source, Target);

            Assert.Equal(("doubtful: a keep;", "b"), (await AsideAsync(Target), await TokensAsync(Target.Store)));
        }
    }
}
