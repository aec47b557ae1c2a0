using System.Globalization;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.KillTarget;
using Microsoft.Extensions.Logging.Abstractions;

// The usual arguments are the data folder, the first message number, and the number of messages. An optional fourth is the disk space that new mail must leave
// free. The program delivers the numbered messages in parallel, and prints the number of each acknowledged message. On a full disk, it retries each change
// until there is room. It also keeps changing other mailboxes until its standard input is closed, so it cannot end before the test kills it.
// With the arguments "node", data folder, id and port, the program runs a store with an HTTP listener for moves instead. This store also runs until its
// standard input is closed.
if (args[0] == "node")
{
    await MoveNodeProgram.RunAsync(args[1], args[2], int.Parse(args[3], CultureInfo.InvariantCulture));
    return;
}

// The arguments are "mixed", the data folder, engine, connection string, schema, first number, and whether there is an archive. See MixedWork.
if (args[0] == "mixed")
{
    await MixedWork.RunAsync(
        MixedWork.OptionsOf(args[1], Enum.Parse<EngineKind>(args[2]), args[3], args[4], bool.Parse(args[6])), int.Parse(args[5], CultureInfo.InvariantCulture));
    return;
}

var data = args[0];
var first = int.Parse(args[1], CultureInfo.InvariantCulture);
var count = int.Parse(args[2], CultureInfo.InvariantCulture);
var minFree = args.Length > 3 ? long.Parse(args[3], CultureInfo.InvariantCulture) : new StoreOptions().MinFreeOctets;

await using var engine = await OpenAsync();
await using var acknowledged = Console.OpenStandardOutput();
var gate = new Lock();
Tell("ready");

using var done = new CancellationTokenSource();
var churning = Task.Run(() => WhereThereIsRoomAsync(() => ChurnAsync(done.Token)));
await Task.WhenAll(Enumerable.Range(first, count).Select(number => Task.Run(() => WhereThereIsRoomAsync(() => DeliverAsync(number)))));
await Console.In.ReadToEndAsync();
await done.CancelAsync();
await churning;
Tell("done");

// Retries while the disk is too full to open the store.
async Task<StoreEngine> OpenAsync()
{
    using var beat = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
    while (true)
    {
        try
        {
            return await StoreEngine.OpenAsync(
                new StoreOptions { Data = data, MinFreeOctets = minFree }, new NoAnalyzer(), NullLogger.Instance, TimeProvider.System,
                CancellationToken.None);
        }
        catch (StoreUnusableException full) when (full.Message.Contains("No space left", StringComparison.Ordinal))
        {
            await beat.WaitForNextTickAsync();
        }
    }
}

async Task WhereThereIsRoomAsync(Func<Task> change)
{
    using var beat = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
    while (true)
    {
        try
        {
            await change();
            return;
        }
        catch (StoreFaultException fault) when (fault.Kind == StoreFaultKind.DiskFull)
        {
            await beat.WaitForNextTickAsync();
        }
        catch (StoreFaultException fault)
        {
            // After some faults on a full disk, a real store exits so that it is restarted (docs/store-layout.md). Any other fault fails the test.
            await Console.Error.WriteLineAsync(fault.InnerException?.Message ?? fault.Message);
            await engine.MustRestart.WaitAsync(TimeSpan.FromSeconds(30));
            Tell("restart");
            Environment.Exit(0);
        }
    }
}

async Task DeliverAsync(int number)
{
    await using var draft = await engine.BeginMessageAsync(CancellationToken.None);
    await draft.WriteAsync(NumberedMessage.Content(number), CancellationToken.None);
    await draft.CompleteAsync(CancellationToken.None);
    await engine.DeliverAsync(draft, NumberedMessage.Recipients(number), new DeliveryId(NumberedMessage.Digest(number), ""), CancellationToken.None);
    Tell(number.ToString(CultureInfo.InvariantCulture));
}

async Task ChurnAsync(CancellationToken stop)
{
    var mail = await engine.OpenUserAsync(NumberedMessage.Churner, CancellationToken.None);
    for (var i = 0; !stop.IsCancellationRequested; i++)
    {
        await mail.CreateAsync("passing", SpecialUse.None, CancellationToken.None);
        await using var inbox = (await mail.OpenAsync("INBOX", CancellationToken.None))!;
        uint uid;
        await using (var draft = await engine.BeginMessageAsync(CancellationToken.None))
        {
            await draft.WriteAsync(Encoding.ASCII.GetBytes($"round {i}"), CancellationToken.None);
            await draft.CompleteAsync(CancellationToken.None);
            uid = await inbox.AppendAsync(draft, MessageFlags.Seen, ["k"], DateTimeOffset.UnixEpoch, CancellationToken.None);
        }

        await inbox.CopyAsync([uid], "Archive", CancellationToken.None);
        await inbox.CopyAsync([uid], "passing", CancellationToken.None);
        await inbox.StoreFlagsAsync([uid], FlagChange.Add, MessageFlags.Deleted, [], null, CancellationToken.None);
        if (i % 2 == 0)
        {
            await inbox.ExpungeAsync([uid], CancellationToken.None);
        }
        else
        {
            await inbox.MoveAsync([uid], "Trash", CancellationToken.None);
        }

        await mail.DeleteAsync("passing", CancellationToken.None);
    }
}

void Tell(string line)
{
    // Use a single write(2) per line, because a pipe accepts it completely or not at all.
    var octets = Encoding.ASCII.GetBytes(line + "\n");
    lock (gate)
    {
        acknowledged.Write(octets);
        acknowledged.Flush();
    }
}
