using System.Globalization;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Contents;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Engine;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;
using static MailProxy.Store.Tests.Repair.Faults;

namespace MailProxy.Store.Tests.Repair;

/// <summary>
/// Fills a store, stops it or takes its files as a kill would leave them, damages one file, starts the store, and repairs it as it says.
/// MAILPROXY_DAMAGE_ROUNDS has the first and the last round, such as "1-200" (tests/chaos/store-damage). A round's number is its seed.
/// </summary>
public abstract class RandomDamageTests(EngineKind engine) : EngineTests(engine)
{
    private static readonly string[] Users = [Alice, Bob, Carol];

    private int _tokens;

    [Fact]
    public async Task Each_acknowledged_message_is_served_whole_or_is_named()
    {
        int[] range = [.. (Environment.GetEnvironmentVariable("MAILPROXY_DAMAGE_ROUNDS") ?? "1-12").Split('-').Select(n => int.Parse(n, CultureInfo.InvariantCulture))];
        List<string> failures = [];
        Dictionary<string, int> totals = [];
        for (var round = range[0]; round <= range[^1]; round++)
        {
            List<string> story = [$"round {round}"];
            try
            {
                await RunAsync(new Random(round), story, totals);
            }
            catch (Exception error)
            {
                failures.Add($"{string.Join("; ", story)}: {error}");
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{Kind}: {string.Join(", ", totals.OrderBy(pair => pair.Key).Select(pair => $"{pair.Value} {pair.Key}"))}");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }

    private static async Task<List<Seen>> ReadAllAsync(TestStore store)
    {
        List<Seen> seen = [];
        foreach (var user in Users)
        {
            foreach (var name in await (await store.Engine.OpenUserAsync(user, Stop)).ListAsync(Stop))
            {
                await using var mailbox = await store.MailboxAsync(user, name.Name);
                foreach (var message in mailbox.Snapshot.Messages)
                {
                    seen.Add(new(user, name.Name, mailbox.UidValidity, message.Uid, message.ModSeq, await TryReadAsync(mailbox, message.Uid)));
                }
            }
        }

        return seen;
    }

    private static async Task<string?> TryReadAsync(IMailbox mailbox, uint uid)
    {
        try
        {
            return await ContentAsync(mailbox, uid);
        }
        catch (DamagedContentException)
        {
            return null;
        }
    }

    // Each kind of file is equally likely. Otherwise the many message files would hide the few files of the database.
    private static string Damage(string data, Random random)
    {
        var kinds = Directory.GetFiles(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(path => new FileInfo(path).Length > 0 && Path.GetFileName(path) != "reserve")
            .GroupBy(path => Path.GetRelativePath(data, path).Split('/') is var parts && parts[0] is "db" or "heap"
                ? Path.GetExtension(path) is ".sst" or ".log" or ".segment" or ".rows" or ".checkpoint" ? Path.GetExtension(path) : parts[1].StartsWith('M') ? "manifest" : "small"
                : parts.Length == 1 ? "small" : parts[0])
            .ToArray();
        var file = random.GetItems([.. random.GetItems(kinds, 1)[0]], 1)[0];
        var (how, offset) = (random.Next(4), random.NextInt64(new FileInfo(file).Length));
        (how switch { 0 => () => File.Delete(file), 1 => () => Cut(file, offset), _ => (Action)(() => Flip(file, offset, random.Next(8))) })();
        return $"{how switch { 0 => "removed", 1 => $"cut at {offset}:", _ => $"flipped at {offset}:" }} {Path.GetRelativePath(data, file)}";
    }

    private static void Judge(List<Seen> before, List<Seen> after, TransferCounts found, HashSet<string> given, Action<string> count)
    {
        var aside = found.SetAside.Where(item => File.Exists(item.Path)).Select(item => File.ReadAllText(item.Path)).ToHashSet();
        foreach (var message in before)
        {
            var fate = after.Exists(one => one.User == message.User && one.Content == message.Content) ? "messages served"
                : found.Damaged.Exists(one => one.User == message.User && (one.Uid == 0 || (one.Mailbox, one.Uid) == (message.Mailbox, message.Uid)))
                    ? "messages named as damaged"
                : aside.Contains(message.Content!) ? "messages named as set aside" : null;
            Assert.True(fate is not null, $"{message with { Content = message.Content!.Split('\r')[0] }} is silently missing");
            count(fate);
        }

        foreach (var message in after)
        {
            var earlier = before.Find(one => (one.User, one.UidValidity, one.Uid) == (message.User, message.UidValidity, message.Uid));
            Assert.True(message.Content is null ? found.Damaged.Exists(one => (one.User, one.Uid) == (message.User, message.Uid))
                : given.Contains(message.User + message.Content));
            Assert.True(earlier is null || message.Content is null || earlier.Content == message.Content, $"UID {message.Uid} means another message");
            Assert.True(earlier is null || message.ModSeq >= earlier.ModSeq, $"The mod-sequence of UID {message.Uid} has fallen");
        }
    }

    private async Task RunAsync(Random random, List<string> story, Dictionary<string, int> totals)
    {
        var sharing = Kind == EngineKind.Heap ? (SingleInstance)random.Next(3) : SingleInstance.Delivery;
        await using var first = await OpenAsync(Configure);
        HashSet<string> given = [];
        for (var life = random.Next(1, 4); life > 0; life--)
        {
            await FillAsync(first, random, given);
            await (first.Engine.Reclaimer is { } reclaimer && random.Next(2) == 0 ? reclaimer.RunAsync() : Task.CompletedTask);
            await (life > 1 ? first.ReopenAsync() : Task.CompletedTask);
        }

        // Nothing must work in the background while the files are copied.
        await first.Engine.DrainGarbageAsync();
        await (first.Engine.Maildirs?.RunAsync() ?? Task.CompletedTask);
        await DeliverAsync(first, given, Alice, 0);
        var before = await ReadAllAsync(first);
        var isKilled = random.Next(2) == 0;
        await (isKilled ? Task.CompletedTask : first.CloseAsync());
        await using var store = isKilled ? first.Crashed() : first;
        Configure(store.Options);
        story.AddRange([$"{sharing}", isKilled ? "killed" : "stopped", Damage(store.Data, random)]);
        var found = await StartAsync(store, story);
        Array.ForEach(["rounds", .. story[4..].Distinct()], Count);
        Assert.Empty(found.Problems);
        foreach (var user in Users)
        {
            await DeliverAsync(store, given, user, 0);
        }

        Judge(before, await ReadAllAsync(store), found, given, Count);

        // The repaired store must not need its damaged files again.
        var repaired = await ReadAllAsync(store);
        await store.CloseAsync();
        Array.ForEach(Kind == EngineKind.Heap ? Directory.GetFiles(Path.Combine(store.Data, "db")) : [], File.Delete);
        await store.ReopenAsync();
        Assert.Equal(repaired, await ReadAllAsync(store));

        void Count(string what) => totals[what] = totals.GetValueOrDefault(what) + 1;

        void Configure(StoreOptions options) =>
            (options.SingleInstance, options.Heap.SegmentOctets, options.Heap.QuietUntil, options.SyncThreads) = (sharing, 30_000, options.Heap.QuietFrom, 2);
    }

    private static async Task<TransferCounts> StartAsync(TestStore store, List<string> story)
    {
        try
        {
            await store.ReopenAsync();
        }
        catch (StoreUnusableException error)
        {
            Assert.Contains("Run mailproxy store repair", error.Message, StringComparison.Ordinal);
            story.Add("refused starts");
            return await RepairAsync(store);
        }

        var found = await VerifyAsync(store);
        story.AddRange(found.Problems.Count + found.SetAside.Count > 0 ? ["repairs after verify"] : []);
        return found.Problems.Count + found.SetAside.Count > 0 ? await RepairAsync(store) : found;
    }

    private async Task DeliverAsync(TestStore store, HashSet<string> given, string user, int octets)
    {
        var content = Mail($"m{++_tokens}", user, octets);
        await store.DeliverAsync(content, user);
        given.Add(user + content);
    }

    private async Task FillAsync(TestStore store, Random random, HashSet<string> given)
    {
        for (var step = random.Next(5, 30); step > 0; step--)
        {
            var user = random.GetItems(Users, 1)[0];
            await using var inbox = await store.MailboxAsync(user);
            uint[] some = [.. Uids(inbox).Where(_ => random.Next(4) == 0)];
            var other = $"Subject: m{++_tokens}\r\n\r\n{new string('y', random.Next(2) * 3_000)}";
            given.UnionWith(Users.Select(one => one + other));
            await (random.Next(12) switch
            {
                0 => store.DeliverAsync(other, Users),
                1 => store.AppendAsync(inbox, other, MessageFlags.Seen),
                2 => inbox.StoreFlagsAsync(some, FlagChange.Add, MessageFlags.Flagged, [], null, Stop).AsTask(),
                3 => inbox.MoveAsync(some, "Archive", Stop).AsTask(),
                4 => inbox.CopyAsync(some, "Junk", Stop).AsTask(),
                5 => inbox.ExpungeAsync(some, Stop).AsTask(),
                6 => DeliverAsync(store, given, user, random.Next(10_000, 300_000)),
                _ => DeliverAsync(store, given, user, random.Next(3_000)),
            });
        }
    }

    [Trait(Tier.Name, Tier.Walk)]
    public sealed class Heap() : RandomDamageTests(EngineKind.Heap);

    [Trait(Tier.Name, Tier.Long)]
    public sealed class Hashed() : RandomDamageTests(EngineKind.Hashed);

    [Trait(Tier.Name, Tier.Long)]
    public sealed class Maildir() : RandomDamageTests(EngineKind.Maildir);

    /// <param name="Content">Null if the message is damaged.</param>
    private sealed record Seen(string User, string Mailbox, uint UidValidity, uint Uid, ulong ModSeq, string? Content);
}
