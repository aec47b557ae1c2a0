using System.Diagnostics;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Tests.Soak;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>
/// Sends one message over sockets to 50 recipients on three stores. One store reads slowly, and one dies halfway through. Normally the message has 8 MB and is
/// read at 2 MB/s. With MAILPROXY_SCALE=1 it has 100 MB and is read at 100 kB/s. That takes 17 minutes, and gives the figures in docs/performance.md.
/// </summary>
[Collection(nameof(SoakCollection))]
[Trait(Tier.Name, Tier.Alone)]
public sealed class LargeMessageTests(ITestOutputHelper output)
{
    private const int Recipients = 50;

    private static readonly bool IsFull = TestScale.IsFull;
    private static readonly int Size = IsFull ? 100_000_000 : 8_000_000;
    private static readonly int Pace = IsFull ? 100_000 : 2_000_000;

    // The limit for the heap's growth during the message, measured after a full GC. It includes the transaction, the test's own buffers, and the pools.
    private static readonly long MostMemory = 2 * 1024 * 1024;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    [Theory]
    [InlineData(RigTransport.Linux, true)]
    [InlineData(RigTransport.Linux, false)]
    [InlineData(RigTransport.Portable, true)]
    public async Task Memory_stays_low_and_each_recipient_gets_one_copy(RigTransport on, bool isLmtp)
    {
        Assert.SkipWhen(IsFull && (on != RigTransport.Linux || !isLmtp), "one way is enough at full size");
        var users = new ManyUsers(3);
        await using var rig = new ProxyRig(on) { Users = users };
        rig.Router.AddStore("store-3");
        rig.Limits.MessageSize = 200_000_000;
        await using var slow = new CountingStore(await rig.StoreAsync("store-1", 24)) { Brake = new Brake(Pace).WaitAsync };
        await using var dying = new CountingStore(await rig.StoreAsync("store-2", 24));
        await using var well = new CountingStore(await rig.StoreAsync("store-3", 24));
        CountingStore[] stores = [slow, dying, well];
        int[] numbers = [.. Enumerable.Range(0, Recipients)];
        var talk = new MailSender(await rig.ConnectAsync(isLmtp ? MailProtocol.Lmtp : MailProtocol.Mx), isLmtp, static reply => reply) { Patience = Patience };
        await talk.OpenAsync();

        // Warm up, so that one-time allocations are not measured.
        Assert.All(await talk.SendAsync([.. numbers.Select(ManyUsers.AddressOf)], "a small one", 100_000), code => Assert.Equal(250, code));
        dying.Break(StoreStep.MidData, StoreTrouble.Resets, after: Size / 2);
        var (heap, resident) = (GC.GetTotalMemory(forceFullCollection: true), ResidentNow());
        var sending = talk.SendAsync([.. numbers.Select(ManyUsers.AddressOf)], "the large one", Size);
        var (mostHeap, mostResident) = (0L, 0L);
        var since = Stopwatch.GetTimestamp();
        while (!sending.IsCompleted)
        {
            await Task.WhenAny(sending, Testing.Pace.PauseAsync(IsFull ? 5_000 : 200));
            mostHeap = Math.Max(mostHeap, GC.GetTotalMemory(forceFullCollection: true) - heap);
            mostResident = Math.Max(mostResident, ResidentNow() - resident);
        }

        var codes = await sending;
        output.WriteLine(
            $"{on}, {(isLmtp ? "LMTP" : "SMTP")}: {Size} octets in {Stopwatch.GetElapsedTime(since).TotalSeconds:0.0} s, live heap at most +{mostHeap / 1024} KiB, RSS at most +{mostResident / 1024} KiB");
        Assert.InRange(mostHeap, long.MinValue, MostMemory);
        foreach (var number in numbers)
        {
            var isLost = users.StoreOf(number) == 2;
            Assert.Equal(isLmtp && !isLost ? 250 : 451, codes[number]);

            // With SMTP, the sender must repeat the message for all recipients, so no store gets the final dot.
            Assert.Equal(isLmtp && !isLost ? 1 : 0, stores[users.StoreOf(number) - 1].CopiesOf(ManyUsers.AddressOf(number), "the large one"));
        }

        string[] again = [.. numbers.Where(number => codes[number] != 250).Select(ManyUsers.AddressOf)];
        Assert.All(await talk.SendAsync(again, "the large one", Size), code => Assert.Equal(250, code));
        foreach (var number in numbers)
        {
            Assert.Equal(1, stores[users.StoreOf(number) - 1].CopiesOf(ManyUsers.AddressOf(number), "the large one"));
        }

        await talk.QuitAsync();
    }

    private static long ResidentNow()
    {
        using var process = Process.GetCurrentProcess();
        return process.WorkingSet64;
    }
}
