using System.Globalization;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Archive;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Store.KillTarget;

/// <summary>
/// Delivers and changes many numbered messages concurrently until the process is killed. After each acknowledged step, the program prints the message's number
/// and how many of its steps are done. Meanwhile the program continuously reclaims space in the heap engine, or writes Maildirs.
/// </summary>
public static class MixedWork
{
    /// <summary>The number of messages that are processed concurrently.</summary>
    public const int Lanes = 8;

    /// <summary>For each step of this message, returns the mailboxes that contain it after that step. An exclamation mark stands for \Flagged.</summary>
    public static IReadOnlyList<string> PlacesOf(int number) => (number % 6) switch
    {
        0 or 1 => ["", "INBOX"],
        2 => ["", "INBOX", "INBOX!", "Archive!"],
        3 => ["", "INBOX", "Archive INBOX", "Archive"],
        4 => ["", "INBOX", ""],
        _ => ["", $"Box{number}", $"Old{number}", ""],
    };

    public static IReadOnlyList<string> UsersOf(int number) => [.. NumberedMessage.Recipients(number).Take(number % 6 < 2 ? 2 : 1)];

    /// <summary>
    /// Returns a message's content. Some messages are too large to be kept in memory, and consist of several blobs. All these large messages have one blob in
    /// common.
    /// </summary>
    public static byte[] ContentOf(int number) => [.. NumberedMessage.Content(number), .. new byte[number % 37 == 0 ? 600_000 : 0]];

    /// <summary>The settings of the store. The heap's segments are small, so that there are many of them.</summary>
    public static StoreOptions OptionsOf(string data, EngineKind engine, string connection, string schema, bool isArchived) => new()
    {
        Data = data,
        Engine = engine,
        Archive = new() { Target = isArchived ? ArchiveTarget.Store : ArchiveTarget.None },
        SingleInstance = engine is EngineKind.Heap or EngineKind.Database ? SingleInstance.Content : SingleInstance.Delivery,
        Heap = new() { SegmentOctets = 64 * 1024, QuietUntil = TimeSpan.FromHours(1), DeletedPercent = 5 },
        Database = new() { ConnectionString = connection, Schema = schema },
    };

    /// <summary>Opens a store. It retries, because PostgreSQL needs a moment to notice that the previous process was killed.</summary>
    public static async Task<StoreEngine> OpenAsync(StoreOptions options)
    {
        using var beat = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await StoreEngine.OpenAsync(options, new NoAnalyzer(), NullLogger.Instance, TimeProvider.System, CancellationToken.None);
            }
            catch (StoreBusyException) when (options.Engine == EngineKind.Database && attempt < 1_000)
            {
                await beat.WaitForNextTickAsync();
            }
        }
    }

    internal static async Task RunAsync(StoreOptions options, int first)
    {
        var output = Stream.Synchronized(Console.OpenStandardOutput());
        output.Write("opening\n"u8);
        await using var engine = await OpenAsync(options);
        var next = first - 1;
        await await Task.WhenAny(Enumerable.Range(0, Lanes).Select(lane => Task.Run(async () =>
        {
            while (true)
            {
                var (number, steps) = (Interlocked.Increment(ref next), 0);
                await LiveAsync(
                    engine, number, () => output.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{number} {++steps}\n"))));
                _ = engine.Reclaimer?.RunAsync() ?? engine.Maildirs?.RunAsync();
            }
        })));
    }

    private static async Task LiveAsync(StoreEngine engine, int number, Action tell)
    {
        var never = CancellationToken.None;
        await using var draft = await engine.BeginMessageAsync(never);
        await draft.WriteAsync(ContentOf(number), never);
        await draft.CompleteAsync(never);
        if (number % 6 < 2)
        {
            await engine.DeliverAsync(draft, UsersOf(number), new DeliveryId(NumberedMessage.Digest(number), ""), never);
            tell();
            return;
        }

        var mail = await engine.OpenUserAsync(UsersOf(number)[0], never);
        await mail.CreateAsync(PlacesOf(number)[1], SpecialUse.None, never);
        await using var mailbox = (await mail.OpenAsync(PlacesOf(number)[1], never))!;
        uint[] uid = [await mailbox.AppendAsync(draft, MessageFlags.None, [], DateTimeOffset.UnixEpoch, never)];
        tell();
        Func<Task>[] steps = (number % 6) switch
        {
            2 => [() => mailbox.StoreFlagsAsync(uid, FlagChange.Add, MessageFlags.Flagged, [], null, never).AsTask(), () =>
                mailbox.MoveAsync(uid, "Archive", never).AsTask()],
            3 => [() => mailbox.CopyAsync(uid, "Archive", never).AsTask(), () => mailbox.ExpungeAsync(uid, never).AsTask()],
            4 => [() => mailbox.ExpungeAsync(uid, never).AsTask()],
            _ => [() => mail.RenameAsync(PlacesOf(number)[1], PlacesOf(number)[2], never).AsTask(), () =>
                mail.DeleteAsync(PlacesOf(number)[2], never).AsTask()],
        };
        foreach (var step in steps)
        {
            await step();
            tell();
        }
    }
}
