using System.Diagnostics;
using System.Globalization;
using MailProxy.Store.Engine;
using MailProxy.Store.KillTarget;
using MailProxy.Store.Moves.Export;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class KillTests(ITestOutputHelper output) : IDisposable
{
    private const int MinFreeOctets = 1 << 20;

    private static readonly int Messages = TestScale.Pick(usual: 600, full: 2_000);

    // The task that fills the disk holds this lock while the disk is full. The test takes the lock whenever it needs free space.
    private readonly SemaphoreSlim _room = new(1);

    public void Dispose() => _room.Dispose();

    /// <summary>Kills a process during many parallel deliveries, several times on the same folder, and finally lets it finish.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task After_kill_9_acknowledged_mail_is_there_once_and_complete()
    {
        await using var store = await TestStore.OpenAsync(options => options.Engine = EngineKind.Hashed);
        var random = new Random(20260203);
        await KillAgainAndAgainAsync(store, [0, random.Next(1, 100), random.Next(100, Messages), random.Next(100, Messages), int.MaxValue]);
    }

    /// <summary>Kills a process during deliveries, while another file fills the disk from time to time.</summary>
    [Theory]
    [InlineData(EngineKind.Hashed)]
    [InlineData(EngineKind.Heap)]
    [Trait(Tier.Name, Tier.Long)]
    public async Task After_kill_9_on_a_disk_that_is_full_at_times_acknowledged_mail_is_there(EngineKind engine)
    {
        await using var disk = await SmallDisk.MountAsync(160);
        await using var store = await TestStore.OpenAsync(options =>
        {
            Directory.Delete(options.Data);
            (options.Data, options.MinFreeOctets, options.Engine) = (Path.Combine(disk.Folder, "data"), MinFreeOctets, engine);
        });
        using var done = new CancellationTokenSource();
        var filling = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
            {
                // Do not fill the disk while the store is being checked.
                await _room.WaitAsync(CancellationToken.None);
                disk.Fill();
                await Pace.PauseAsync(150, CancellationToken.None);
                disk.Free();
                _room.Release();
                await Pace.PauseAsync(150, CancellationToken.None);
            }
        });
        try
        {
            await KillAgainAndAgainAsync(store, [100, Messages / 3, Messages * 2 / 3, int.MaxValue], spareRounds: 5);
        }
        finally
        {
            await done.CancelAsync();
            await filling;
        }
    }

    /// <param name="spareRounds">How often the last round may begin again, because the store has asked for a restart.</param>
    private async Task KillAgainAndAgainAsync(TestStore store, List<int> killAfter, int spareRounds = 0)
    {
        await store.CloseAsync();
        HashSet<int> acknowledged = [];
        for (var round = 0; round < killAfter.Count; round++)
        {
            var before = acknowledged.Count;
            var mustRestart = await RunAndKillAsync(store.Data, round * Messages, killAfter[round], acknowledged);
            if (mustRestart && killAfter[round] == int.MaxValue)
            {
                Assert.True(spareRounds-- > 0, "The store asks for too many restarts.");
                killAfter.Add(int.MaxValue);
            }

            output.WriteLine($"round {round}: {acknowledged.Count - before} acknowledged before the end");
            await _room.WaitAsync(Stop);
            try
            {
                await store.ReopenAsync();
                await CheckAsync(store, acknowledged, (round + 1) * Messages);
                await store.CloseAsync();
            }
            finally
            {
                _room.Release();
            }
        }

        Assert.Equal(Messages, acknowledged.Count(number => number >= (killAfter.Count - 1) * Messages));
    }

    // Returns true if the process has ended by itself, to be restarted.
    private static async Task<bool> RunAndKillAsync(string data, int first, int killAfter, HashSet<int> acknowledged)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "MailProxy.Store.KillTarget" + (OperatingSystem.IsWindows() ? ".exe" : ""));
        var start = new ProcessStartInfo(program) { RedirectStandardInput = true, RedirectStandardOutput = true }.AsShortLived();
        foreach (var argument in new[] { data, first.ToString(CultureInfo.InvariantCulture), Messages.ToString(CultureInfo.InvariantCulture),
            MinFreeOctets.ToString(CultureInfo.InvariantCulture) })
        {
            start.ArgumentList.Add(argument);
        }

        using var process = Process.Start(start)!;
        if (killAfter == int.MaxValue)
        {
            process.StandardInput.Close();
        }

        var (finished, mustRestart) = (false, false);
        var count = 0;

        // Read to the end of the pipe: what was written before the kill counts as acknowledged.
        while (await process.StandardOutput.ReadLineAsync(Stop) is { } line)
        {
            if (line == "done")
            {
                finished = true;
            }
            else if (line == "restart")
            {
                mustRestart = true;
            }
            else if (line != "ready")
            {
                Assert.True(acknowledged.Add(int.Parse(line, CultureInfo.InvariantCulture)));
                count++;
            }

            if (count == killAfter)
            {
                process.Kill(); // SIGKILL
            }
        }

        await process.WaitForExitAsync(Stop);
        Assert.Equal(killAfter == int.MaxValue && !mustRestart, finished);
        return mustRestart;
    }

    private static async Task CheckAsync(TestStore store, HashSet<int> acknowledged, int bound)
    {
        Dictionary<int, int> found = [];
        var entries = 0;
        foreach (var user in NumberedMessage.Users)
        {
            HashSet<int> own = [];
            await using var inbox = await store.MailboxAsync(user);
            foreach (var entry in inbox.Snapshot.Messages)
            {
                var content = await ReadAsync(inbox, entry.Uid);
                var number = NumberedMessage.NumberOf(content);
                Assert.InRange(number, 0, bound - 1);
                Assert.True(content.AsSpan().SequenceEqual(NumberedMessage.Content(number)), $"message {number} is not what was sent");
                Assert.Equal(content.Length, entry.Size);
                Assert.Contains(user, NumberedMessage.Recipients(number));
                Assert.True(own.Add(number), $"message {number} is there twice");
                found[number] = found.GetValueOrDefault(number) + 1;
                entries++;
            }

            Assert.Equal(own.Select(number => Convert.ToHexString(NumberedMessage.Digest(number))).Order(), Taken(store, user));
        }

        // Each message must be there for all recipients or for none, whether it was acknowledged or not.
        Assert.All(found, pair => Assert.Equal(NumberedMessage.Recipients(pair.Key).Count, pair.Value));
        Assert.Empty(acknowledged.Except(found.Keys));

        var churner = await store.Engine.OpenUserAsync(NumberedMessage.Churner, Stop);
        foreach (var info in await churner.ListAsync(Stop))
        {
            await using var mailbox = await store.MailboxAsync(NumberedMessage.Churner, info.Name);
            foreach (var entry in mailbox.Snapshot.Messages)
            {
                Assert.Equal(entry.Size, (await ReadAsync(mailbox, entry.Uid)).Length);
                entries++;
            }
        }

        await store.Engine.DrainGarbageAsync();
        Assert.Equal(entries, store.StoredLinks());
        Assert.Empty(store.DraftFiles());
    }

    // Returns the digests that the store keeps for this user to detect repeated messages.
    private static List<string> Taken(TestStore store, string user)
    {
        List<string> digests = [];
        byte[] after = [];
        while (true)
        {
            var page = store.Engine.Moves.Export(user).Deliveries(after, 0);
            digests.AddRange(page.Copies.Select(copy => Convert.ToHexString(copy.Digest)));
            if (page.IsLast)
            {
                return digests;
            }

            after = page.Copies[^1].Digest;
        }
    }

    private static async Task<byte[]> ReadAsync(IMailbox mailbox, uint uid)
    {
        await using var content = await mailbox.OpenContentAsync(uid, Stop);
        Assert.NotNull(content);
        var octets = new byte[content.Length];
        await content.ReadExactlyAsync(octets, Stop);
        return octets;
    }
}
