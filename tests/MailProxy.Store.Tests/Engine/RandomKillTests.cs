using System.Diagnostics;
using System.Globalization;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using MailProxy.Store.Engine.Blobs;
using MailProxy.Store.Engine.Database;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.KillTarget;
using MailProxy.Testing;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

/// <summary>
/// Kills the store 10 times on one data folder. The script tests/chaos/store-kills runs many series of 20 kills, and sets the seed in MAILPROXY_KILL_SERIES.
/// </summary>
public abstract class RandomKillTests(EngineKind engine) : EngineTests(engine)
{
    private const int ArchivedKills = 5;
    private const int NumbersPerKill = 1_000_000;

    private static readonly string? Series = Environment.GetEnvironmentVariable("MAILPROXY_KILL_SERIES");
    private static readonly int Kills = Series is null ? 10 : 20;

    // For each message, the lowest and the highest possible number of steps that it has gone through.
    private readonly Dictionary<int, (int Least, int Most)> _steps = [];

    [Fact]
    public async Task After_kill_9_nothing_acknowledged_is_lost_or_doubled()
    {
        using var folder = new TempDirectory();
        var database = Kind == EngineKind.Database ? await SharedPostgres.NewAsync() : new();
        var options = MixedWork.OptionsOf(folder.Path, Kind, database.ConnectionString, database.Schema, isArchived: false);
        var random = new Random(int.Parse(Series ?? "0", CultureInfo.InvariantCulture));
        for (var kill = 1; kill <= Kills; kill++)
        {
            // Only the first runs have an archive. The archive keeps deleted mail, so the heap can reclaim space only in the other runs.
            options.Archive.Target = kill <= ArchivedKills ? ArchiveTarget.Store : ArchiveTarget.None;

            // Every fifth kill happens while the store is recovering from the previous kill.
            await RunAndKillAsync(options, kill * NumbersPerKill, kill % 5 == 3 ? 0 : random.Next(1, 150), random.Next(kill % 5 == 3 ? 150 : 5));
            if (kill % 5 != 0)
            {
                continue;
            }

            if (Kind == EngineKind.Heap && kill % 10 == 0)
            {
                Directory.Delete(Path.Combine(folder.Path, "db"), recursive: true);
            }

            await using var store = await MixedWork.OpenAsync(options);
            await CheckAsync(store, folder.Path);
        }

        Assert.InRange(_steps.Count, Kills, int.MaxValue);
    }

    private async Task RunAndKillAsync(StoreOptions options, int first, int lines, int milliseconds)
    {
        using var process = Process.Start(new ProcessStartInfo(
            Path.Combine(AppContext.BaseDirectory, "MailProxy.Store.KillTarget" + (OperatingSystem.IsWindows() ? ".exe" : "")),
            ["mixed", options.Data, options.Engine.ToString(), options.Database.ConnectionString, options.Database.Schema, $"{first}",
                $"{first <= ArchivedKills * NumbersPerKill}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        }.AsShortLived())!;
        var errors = process.StandardError.ReadToEndAsync(Stop);

        // Read to the end of the pipe: what was written before the kill counts as acknowledged.
        while (await process.StandardOutput.ReadLineAsync(Stop) is { } line)
        {
            if (line.Split(' ') is [var number, var text] && int.Parse(text, CultureInfo.InvariantCulture) is var steps)
            {
                _steps[int.Parse(number, CultureInfo.InvariantCulture)] = (steps, steps + 1);
            }

            if (lines-- == 0)
            {
                await Pace.PauseAsync(1 + milliseconds, Stop);
                process.Kill(); // SIGKILL
            }
        }

        await process.WaitForExitAsync(Stop);
        Assert.Equal("", await errors);
        Assert.True(lines < 0);
    }

    private async Task CheckAsync(StoreEngine store, string data)
    {
        var found = new List<(int Number, string User, string Place)>();
        foreach (var user in NumberedMessage.Users)
        {
            var mail = await store.OpenUserAsync(user, Stop);
            foreach (var name in (await mail.ListAsync(Stop)).Select(info => info.Name))
            {
                await using var mailbox = (await mail.OpenAsync(name, Stop))!;
                foreach (var message in mailbox.Snapshot.Messages)
                {
                    var content = System.Text.Encoding.Latin1.GetBytes((await ContentAsync(mailbox, message.Uid))!);
                    var number = NumberedMessage.NumberOf(content);
                    Assert.True(content.AsSpan().SequenceEqual(MixedWork.ContentOf(number)), $"message {number} is not what was sent");
                    found.Add((number, user, name + (message.Flags == MessageFlags.Flagged ? "!" : "")));
                }
            }
        }

        var byNumber = found.ToLookup(one => one.Number);
        foreach (var number in _steps.Keys.Union(byNumber.Select(group => group.Key)).ToList())
        {
            // Either all recipients of a message have it, or none has.
            var places = Assert.Single(MixedWork.UsersOf(number)
                .Select(user => string.Join(' ', byNumber[number].Where(one => one.User == user).Select(one => one.Place))).Distinct());
            Assert.Empty(byNumber[number].Select(one => one.User).Except(MixedWork.UsersOf(number)));
            var (least, most) = _steps.GetValueOrDefault(number, (0, 1));
            var step = MixedWork.PlacesOf(number).ToList().IndexOf(places, least);
            Assert.True(step >= least && step <= most, $"message {number} is in '{places}' after {least} acknowledged steps");
            _steps[number] = (step, step);
        }

        await CheckLeftOversAsync(store, data, found.Count, await CheckArchiveAsync(store));
    }

    // The archive must have each delivered message exactly once, and nothing else.
    private async Task<int> CheckArchiveAsync(StoreEngine store)
    {
        var count = 0;
        foreach (var user in NumberedMessage.Users)
        {
            var archived = await new MailDesk(store, ownsEngine: false).ReadAsync(new(MailRequestKind.ReadArchive, user, Until: DateTimeOffset.MaxValue), Stop)
                .Select(item => NumberedMessage.NumberOf(new BinaryReader(item.Content!).ReadBytes(40))).ToListAsync(Stop);
            Assert.Equal(_steps.Keys.Where(number => number < (ArchivedKills + 1) * NumbersPerKill && MixedWork.UsersOf(number).Contains(user)).Order(),
                archived.Order());
            count += archived.Count;
        }

        return count;
    }

    private static async Task CheckLeftOversAsync(StoreEngine store, string data, int messages, int archived)
    {
        await store.DrainGarbageAsync();
        await (store.Maildirs?.RunAsync() ?? Task.CompletedTask);
        var database = store.Parts.Database;
        var pieces = database.ReadAll(StoreTable.Pieces, [], (_, value) => Piece.Read(value));
        Assert.Equal(messages + archived, pieces.Count + Files("messages").Count());
        Assert.Equal(store.Maildirs is null ? 0 : messages, Files("maildir").Count(file => Path.GetFileName(Path.GetDirectoryName(file)) == "cur"));
        Assert.Equal(
            pieces.SelectMany(all => all).CountBy(piece => piece.Blob).OrderBy(pair => pair.Key).Select(pair => (pair.Key, (long)pair.Value)),
            database.ReadAll(StoreTable.Blobs, [], (key, value) => (StoreKeys.NumberOf(key), BlobRow.Read(value).Uses)));

        IEnumerable<string> Files(string name) =>
            Path.Combine(data, name) is var folder && Directory.Exists(folder) ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories) : [];
    }

    [Trait(Tier.Name, Tier.Long)]
    public sealed class Hashed() : RandomKillTests(EngineKind.Hashed);

    [Trait(Tier.Name, Tier.Walk)]
    public sealed class Heap() : RandomKillTests(EngineKind.Heap);

    [Trait(Tier.Name, Tier.Long)]
    public sealed class Database() : RandomKillTests(EngineKind.Database);

    [Trait(Tier.Name, Tier.Long)]
    public sealed class Maildir() : RandomKillTests(EngineKind.Maildir);
}
