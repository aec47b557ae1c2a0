using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Disk;
using MailProxy.Store.Mime;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Laboratory.Formats;

/// <summary>A storage engine of MailProxy's own store.</summary>
internal sealed class EngineFormat(StoreOptions options) : IMailFormat
{
    private static readonly CancellationToken Never = CancellationToken.None;

    private readonly StoreEngine _engine = StoreEngine.Open(options, new MimeKitMessageAnalyzer(), isCopy: false, NullLogger.Instance, TimeProvider.System);

    public DiskFiles Files => _engine.Counters.Files;

    public async Task DeliverAsync(IReadOnlyList<string> users, byte[] message)
    {
        await using var draft = await _engine.BeginMessageAsync(Never);
        await draft.WriteAsync(message, Never);
        await draft.CompleteAsync(Never);
        await _engine.DeliverAsync(draft, users, Never);
    }

    public async Task<List<byte[]>> LogInAsync(string user, Func<int, bool> isDeleted)
    {
        await using var inbox = (await (await _engine.OpenUserAsync(user, Never)).OpenAsync("INBOX", Never))!;
        var messages = inbox.Snapshot.Messages;
        uint[] unread = [.. messages.Where(message => message.Flags == MessageFlags.None).Select(message => message.Uid)];
        uint[] deleted = [.. messages.Where((_, index) => isDeleted(index)).Select(message => message.Uid)];
        List<byte[]> fetched = [];
        foreach (var uid in unread)
        {
            await using var content = (await inbox.OpenContentAsync(uid, Never))!;
            fetched.Add(new byte[content.Length]);
            await content.ReadExactlyAsync(fetched[^1]);
        }

        await inbox.StoreFlagsAsync([.. unread.Except(deleted)], FlagChange.Add, MessageFlags.Seen, [], null, Never);
        await inbox.ExpungeAsync(deleted, Never);
        return fetched;
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DrainGarbageAsync();
        await (_engine.Reclaimer?.RunAsync() ?? Task.CompletedTask);
        await _engine.DisposeAsync();
    }
}
