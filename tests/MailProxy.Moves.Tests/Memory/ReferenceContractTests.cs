using System.Text.Json;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>Sends the same requests to two real reference stores and to two in memory, and compares all answers.</summary>
public sealed class ReferenceContractTests
{
    private static readonly string[] Pulled = ["deliver", "pull", "prepare", "deliver", "hold", "pull", "fence", "activate", "dry"];
    private static readonly string[] Pushed = ["deliver", "push", "list", "hold", "end", "fence", "activate", "deliver"];
    private static readonly string[] All =
    [
        .. Pulled.Union(Pushed), "release", "unfence", "drop", "flag", "low-end", "compared-end",
        "no-lease", "proven-purge", "proven-drop",
        "digests", "lists", "renumber", "lift", "merged", "erase",
    ];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_store_in_memory_answers_as_the_real_one_does(int seed)
    {
        using var network = new MemoryNetwork(TimeProvider.System);
        await using var first = await RealReferenceStore.StartAsync("first", TimeProvider.System);
        await using var second = await RealReferenceStore.StartAsync("second", TimeProvider.System);
        Side[] real = [Of(first), Of(second)];
        Side[] memory = [Of(new MemoryReferenceStore(network, "first")), Of(new MemoryReferenceStore(network, "second"))];
        var random = new Random(seed);
        foreach (var user in Enumerable.Range(0, 5).Select(number => $"user{number}@example.org"))
        {
            var history = "";
            foreach (var (step, from, move) in Order(random))
            {
                history += $" {step}/{from}/{move}";
                var expected = await PlayAsync(step, user, move, real[from], real[1 - from]);
                var actual = await PlayAsync(step, user, move, memory[from], memory[1 - from]);
                Assert.True(expected == actual, $"After{history}\nreal:   {expected}\nmemory: {actual}");
            }
        }
    }

    // A move there and one back, with wrong steps in between. Steps that are all random would seldom get past the hold.
    private static IEnumerable<(string Step, int From, string Move)> Order(Random random)
    {
        for (var from = 0; from < 2; from++)
        {
            foreach (var step in random.Next(2) == 0 ? Pulled : Pushed)
            {
                yield return (step, from, $"m{from}");
                while (random.Next(5) < 2)
                {
                    yield return (All[random.Next(All.Length)], random.Next(4) == 0 ? 1 - from : from, $"m{random.Next(2)}");
                }
            }

            yield return (random.GetItems(["proven-purge", "dry"], 1)[0], from, $"m{from}");
        }
    }

    private static Side Of(RealReferenceStore store) => new(new(store.Http), store.Address, user => store.DeliverAsync(user, "a"));

    private static Side Of(MemoryReferenceStore store)
    {
        var address = $"https://{store.Address}:{MemoryReferenceStore.HttpPort}";
        var http = new HttpClient(store.Network, disposeHandler: false) { BaseAddress = new(address) };
        return new(new(http), address, user => Task.FromResult(store.Deliver(user, "a")));
    }

    private static async Task<string> PlayAsync(string step, string user, string move, Side from, Side to)
    {
        string answer;
        try
        {
            answer = await SendAsync(step, user, move, from, to) switch
            {
                PullProgress pull => $"{pull.Phase} {pull.Hold is null}",
                PushedMailbox copy => JsonSerializer.Serialize(copy, MoveJson.Default.PushedMailbox),
                PushedMailbox[] copies => JsonSerializer.Serialize(copies, MoveJson.Default.PushedMailboxArray),
                DeletionResult result => $"{result.Messages} {result.Octets} {result.SetAside} {result.Files.Count}",
                false => "refused",
                _ => "done",
            };
        }
        catch (StoreMoveException refusal)
        {
            answer = $"{refusal.Status} {refusal.Code}";
        }

        if (step is "proven-purge" or "drop" or "proven-drop" or "activate" or "erase")
        {
            answer += await LookAtCopiesAsync(from.Client, user) + await LookAtCopiesAsync(to.Client, user);
        }

        return $"{answer} | {await LookAsync(from.Client, user, move)} | {await LookAsync(to.Client, user, move)}";
    }

    private static async Task<object> SendAsync(string step, string user, string move, Side from, Side to)
    {
        const ulong Inbox = 1UL << 40;
        var hold = (await from.Client.GetAsync(user, Stop)).Hold;
        var copiedIn = (await to.Client.GetAsync(user, Stop)).Staged?.Hold ?? "none";
        PushEnd End(uint next) => new(hold, [new("INBOX", 0, Inbox, 7, next, 9)], ["INBOX"], new Dictionary<ulong, uint[]>(), null, null);
        Task<LiveMail> ReadAsync(Side side) => new StoreMailReader(side.Client, user).DigestAsync(Stop);
        return step switch
        {
            "deliver" => await from.DeliverAsync(user),
            "hold" => await from.Client.HoldAsync(user, new(move, 600), Stop),
            "no-lease" => await from.Client.HoldAsync(user, new(move, 0), Stop),
            "release" => await from.Client.ReleaseAsync(user, move, Stop),
            "fence" => await from.Client.FenceAsync(user, new(move, copiedIn, new("other", "localhost", 143, null, null)), Stop),
            "unfence" => await from.Client.UnfenceAsync(user, move, Stop),
            "lift" => await from.Client.LiftFenceAsync(user, move, Stop),
            "merged" => await from.Client.NoteMergedAsync(user, new(7, 3), Stop),
            "erase" => await from.Client.EraseAsync(user, move, Stop),
            "proven-purge" or "dry" =>
                await from.Client.PurgeLeftBehindAsync(user, new DeletionRequest(move, await ReadAsync(to), step == "dry"), Stop),
            "proven-drop" => await to.Client.DropStagedAsync(user, new DeletionRequest(move, await ReadAsync(from)), Stop),
            "prepare" => await to.Client.PrepareAsync(user, move, Stop),
            "digests" => await to.Client.DigestPushedAsync(user, move, Inbox, 7, Stop),
            "renumber" => await to.Client.ListPushedAsync(user, move, Inbox, 8, Stop),
            "pull" => await PullAsync(to.Client, user, new(move, from.Address)),
            "list" => await to.Client.ListPushedAsync(user, move, Inbox, 7, Stop),
            "lists" => await to.Client.ListPushedAsync(user, move, [new(Inbox + 1, 9), new(Inbox, 7)], Stop),
            "push" => await to.Client.PushAsync(user, move, Inbox, 7, Body([0, 0, 0, 3, .. "a\r\n"u8], ""), Stop),
            "flag" => await to.Client.PushAsync(user, move, Inbox, 7, Body([255, 255, 255, 255], @"\Seen"), Stop),
            "end" => await to.Client.EndPushAsync(user, move, End(5), Stop),
            "compared-end" => await to.Client.EndPushAsync(
                user, move, End(5) with { Compared = new Dictionary<ulong, ulong> { [Inbox] = PushEnd.SumOf([3]) }, HasGaps = true }, Stop),
            "low-end" => await to.Client.EndPushAsync(user, move, End(3), Stop),
            "activate" => await to.Client.ActivateAsync(user, new(move, hold ?? "none"), Stop),
            _ => await to.Client.DropStagedAsync(user, move, Stop),
        };
    }

    private static ByteArrayContent Body(byte[] content, string flags)
    {
        var record = JsonSerializer.SerializeToUtf8Bytes(new(3, 4, flags, DateTimeOffset.UnixEpoch), MoveJson.Default.PushedMessage);
        return new([.. content, 0, 0, 0, (byte)record.Length, .. record]);
    }

    private static async Task<PullProgress> PullAsync(StoreMoveClient client, string user, PullRequest request)
    {
        var pull = await client.PullAsync(user, request, Stop);
        while (pull.Phase == PullPhase.Running)
        {
            pull = await client.GetPullAsync(user, request.Move, 30, Stop);
        }

        return pull;
    }

    // Leaves out ids, which differ.
    private static async Task<string> LookAsync(StoreMoveClient client, string user, string move)
    {
        var state = await client.GetAsync(user, Stop);
        var head = await client.HeadAsync(user, move, Stop);
        var names = head.Names.Select(name => $"{name.Name}:{name.SpecialUse}:{name.UidNext}:{name.HighestModSeq}").Order();
        var inbox = head.Names.FirstOrDefault(name => name.Name == "INBOX");
        var uids = inbox is null ? [] : (await client.UidsAsync(user, move, inbox.Mailbox, Stop)).Ranges;
        var listed = (await client.ListUsersAsync("", 1_000, withSizes: true, Stop)).Users.FirstOrDefault(one => one.User == user);
        var holding = await client.HoldingAsync(user, Stop);
        return $"{holding.Own?.Messages} {holding.Own?.Octets} {holding.Staged?.Messages} {holding.Inbox?.UidNext} {holding.RefersTo} "
            + $"{holding.MergedInto} {state.HasOnlyEmptyMailboxes} "
            + $"{state.Serving} {state.HasMail} {state.Move} staged:{state.Staged?.Move}:{state.Staged?.Hold is null} {state.ActivatedMove} "
            + $"{head.Hold is null} {string.Join(',', names)} {head.Subscriptions.Count} {string.Join(',', uids)} {listed}";
    }

    private static async Task<string> LookAtCopiesAsync(StoreMoveClient client, string user)
    {
        var copies = await client.CopiesAsync(user, Stop);
        var isLeft = (await client.ListLeftBehindAsync("", Stop)).Users.Any(one => one.User == user);
        var files = (await client.ListSetAsideAsync(Stop)).Where(file => file.User == user).Select(file => (file.Octets, file.Cause));
        var items = await client.ReadMailAsync(user, Stop).CountAsync(Stop);
        return $" old:{copies.Old?.Octets}:{isLeft} {copies.HasStagedMail} {copies.HasMaildirs} aside:{string.Join(',', files.Order())} items:{items}";
    }

    private sealed record Side(StoreMoveClient Client, string Address, Func<string, Task<bool>> DeliverAsync);
}
