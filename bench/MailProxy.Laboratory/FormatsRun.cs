using System.Diagnostics;
using System.Text.Json;
using MailProxy.Laboratory.Formats;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Disk;

namespace MailProxy.Laboratory;

/// <summary>
/// Runs the same operations on each format, and counts their cost. A format is reopened for each kind of operation. Its background work is counted with the
/// operations that caused it.
/// </summary>
/// <param name="postgres">The connection string for PostgreSQL, or null to skip the engine <c>database</c>.</param>
internal sealed class FormatsRun(string folder, int userCount, string? postgres)
{
    // The sizes of a mailbox's messages in KB: 28 messages and 686 KB in total.
    private static readonly int[] Mailbox = [2, 3, 100, 1, 2, 4, 100, 2, 3, 10, 100, 2, 5, 3, 100, 1, 2, 6, 100, 2, 3, 4, 100, 2, 10, 3, 6, 10];

    private readonly string[] _users = [.. Enumerable.Range(0, userCount).Select(number => $"user{number}@example.org")];

    public async Task RunAsync()
    {
        await RunAsync("mbox, copied at each login", "copied", data => new CopiedMbox(data));
        await RunAsync("mbox, server mode", "server-mode", data => new ServerModeMbox(data));
        await RunAsync("mbox, indexed", "indexed", data => new IndexedMbox(data, isStatusApart: false));
        await RunAsync("mbox, indexed, status apart", "status-apart", data => new IndexedMbox(data, isStatusApart: true));
        foreach (var engine in (EngineKind[])[EngineKind.Maildir, EngineKind.Hashed, EngineKind.Heap, EngineKind.Database])
        {
            var name = EngineChoice.NameOf(engine);
            if (engine != EngineKind.Database || postgres is not null)
            {
                // The heap engine cleans up after deletions only between QuietFrom and QuietUntil. Let that period last all day, so that the cleanup is
                // measured too.
                await RunAsync(name, name, data => new EngineFormat(
                    new()
                    {
                        Data = data,
                        Engine = engine,
                        Heap = new() { QuietFrom = default, QuietUntil = default },
                        Database = new() { ConnectionString = postgres ?? "" }
                    }));
            }
        }
    }

    private async Task RunAsync(string name, string subfolder, Func<string, IMailFormat> open)
    {
        var data = Directory.CreateDirectory(Path.Combine(folder, subfolder)).FullName;
        var mix = new MailMix(1);
        await using (var format = open(data))
        {
            foreach (var user in _users)
            {
                foreach (var kilobytes in Mailbox)
                {
                    await format.DeliverAsync([user], mix.Message(kilobytes));
                }

                await format.LogInAsync(user, _ => false);
            }
        }

        var sent = _users.ToDictionary(user => user, _ => mix.Message(10));
        var (forAll, three) = (mix.Message(10), _users.Take(3).ToList());
        await MeasureAsync("login, nothing new", async (format, user) => Expect([], await format.LogInAsync(user, _ => false)));
        await MeasureAsync("delivery of 10 KB", (format, user) => format.DeliverAsync([user], sent[user]));
        await MeasureAsync("login, one message read and kept", async (format, user) => Expect([sent[user]], await format.LogInAsync(user, _ => false)));
        await MeasureAsync("login, oldest message deleted", async (format, user) => Expect([], await format.LogInAsync(user, index => index == 0)));
        await MeasureAsync("login, all messages deleted", async (format, user) => Expect([], await format.LogInAsync(user, _ => true)));
        await MeasureAsync("delivery of 10 KB to three users", (format, _) => format.DeliverAsync(three, forAll));
        await using (var format = open(data))
        {
            Expect([.. _users.Select(_ => forAll)], await format.LogInAsync(three[^1], _ => true));
        }

        async Task MeasureAsync(string operation, Func<IMailFormat, string, Task> work)
        {
            var format = open(data);
            var before = Enum.GetValues<DiskCount>().ToDictionary(count => count, count => format.Files[count]);

            // The calls that delete "counting-begins" and "counting-ends" are only markers. In a trace of system calls, they show where the measurement begins
            // and ends.
            File.Delete(Path.Combine(folder, "counting-begins"));
            var began = Stopwatch.GetTimestamp();
            foreach (var user in _users)
            {
                await work(format, user);
            }

            var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
            await format.DisposeAsync();
            File.Delete(Path.Combine(folder, "counting-ends"));
            var counts = before.ToDictionary(pair => pair.Key.ToString(), pair => format.Files[pair.Key] - pair.Value);
            Console.WriteLine(JsonSerializer.Serialize(new { format = name, operation, times = _users.Length, seconds, counts }));
        }

        void Expect(List<byte[]> wanted, List<byte[]> fetched)
        {
            if (wanted.Count != fetched.Count || !wanted.Zip(fetched).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second)))
            {
                throw new InvalidDataException($"{name} gave back other messages than it got.");
            }
        }
    }
}
