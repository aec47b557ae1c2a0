using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine;
using MailProxy.Store.Engine.Repair;
using MailProxy.Store.Engine.Transfer;
using MailProxy.Store.Tests.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Repair;

/// <summary>Damages a store's files, and does what the commands backup, restore, verify and repair do.</summary>
internal static class Faults
{
    /// <summary>A message as LMTP stores it for one recipient.</summary>
    public static string Mail(string token, string user = Alice, int octets = 0) =>
        $"Return-Path: <{token}@example.net>\r\nDelivered-To: {user}\r\nSubject: {token}\r\n\r\n{new string('x', octets)}body of {token}.\r\n";

    /// <summary>Returns the first file with the given text that is no part of the database, or the given folder's.</summary>
    public static string FileWith(string data, string text, string? folder = null) =>
        (folder is null ? ["heap", "messages"] : new[] { folder }).Select(name => Path.Combine(data, name)).Where(Directory.Exists)
            .SelectMany(path => Directory.GetFiles(path, "*", SearchOption.AllDirectories)).Order(StringComparer.Ordinal)
            .First(path => Path.GetFileName(path) is not ("reserve" or "LOCK") && Offset(path, text) >= 0);

    public static int Offset(string path, string text, int from = 0) => Encoding.Latin1.GetString(Read(path)).IndexOf(text, from, StringComparison.Ordinal);

    public static void Flip(string data, string text, string? folder = null) => Flip(FileWith(data, text, folder), Offset(FileWith(data, text, folder), text));

    public static void Flip(string path, long offset, int bit = 0)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var octet = new byte[1];
        Assert.Equal(1, RandomAccess.Read(file, octet, offset));
        RandomAccess.Write(file, [(byte)(octet[0] ^ (1 << bit))], offset);
    }

    public static void Cut(string path, long length)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.SetLength(file, length);
    }

    /// <summary>Replaces a folder with a copy of another one.</summary>
    /// <param name="isBlockCopy">True for a snapshot of the disk, which the store cannot tell from the original.</param>
    public static void CopyFolder(string from, string to, bool isBlockCopy = true)
    {
        Directory.CreateDirectory(to).Delete(recursive: true);
        foreach (var path in Directory.GetFiles(from, "*", SearchOption.AllDirectories).Where(path => Path.GetFileName(path) is not ("reserve" or "control")))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(path, copy);
        }

        (isBlockCopy ? ReachMark.Read(new(to)) : null)?.Write(new(to));
    }

    public static async Task<(byte[] File, TransferCounts Counts)> BackUpAsync(TestStore store)
    {
        var counts = new TransferCounts();
        using var file = new MemoryStream();
        await MailTar.WriteAsync(Desk(store).ReadAsync(new(MailRequestKind.Backup), Stop).Where(item => !counts.TryNote(item)), file, counts, Stop);
        return (file.ToArray(), counts);
    }

    public static async Task<TransferCounts> RestoreAsync(TestStore store, byte[] backup, bool onlyDamaged = false)
    {
        var (counts, items) = (new TransferCounts(), MailTar.ReadAsync(new MemoryStream(backup), null, Array.MaxLength, Stop));
        await (onlyDamaged ? Desk(store).HealAsync(items, counts, Stop) : Desk(store).ImportAsync(items, counts, Stop));
        return counts;
    }

    public static Task<TransferCounts> VerifyAsync(TestStore store) => AskAsync(store, new(MailRequestKind.Verify));

    public static Task<TransferCounts> PutBackAsync(TestStore store, string? heir = null) => AskAsync(store, new(MailRequestKind.PutBack, heir));

    public static FolderRepair RepairOf(StoreOptions options) => new(options, new SizeAnalyzer(), _ => { }, NullLogger.Instance, TimeProvider.System);

    /// <summary>Stops the store, repairs it, starts it, and returns what a last check finds.</summary>
    public static async Task<TransferCounts> RepairAsync(TestStore store)
    {
        await store.CloseAsync();
        await RepairOf(store.Options).RunAsync(acceptsIncomplete: false, Stop);
        await store.ReopenAsync();
        var putBack = await PutBackAsync(store);
        var found = await VerifyAsync(store);
        found.Damaged.AddRange(putBack.Damaged);
        found.Problems.AddRange(putBack.Problems);
        return found;
    }

    /// <summary>Returns the tokens of a mailbox's messages that were made by <see cref="Mail"/>, in the order of their UIDs.</summary>
    public static async Task<string> TokensAsync(TestStore store, string user = Alice, string name = "INBOX")
    {
        await using var mailbox = await store.MailboxAsync(user, name);
        List<string> tokens = [];
        foreach (var uid in Uids(mailbox))
        {
            tokens.Add((await ContentAsync(mailbox, uid))!.Split('<', '@')[1]);
        }

        return string.Join(' ', tokens);
    }

    public static async Task DeliverAllAsync(this TestStore store, params IEnumerable<string> tokens)
    {
        foreach (var token in tokens)
        {
            await store.DeliverAsync(Mail(token), Alice);
        }
    }

    private static MailDesk Desk(TestStore store) => new(store.Engine, ownsEngine: false);

    private static byte[] Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var content = new byte[file.Length];
        file.ReadExactly(content);
        return content;
    }

    private static async Task<TransferCounts> AskAsync(TestStore store, MailRequest request)
    {
        var counts = new TransferCounts();
        await Desk(store).ReadAsync(request, Stop).CountAsync(counts.TryNote, Stop);
        return counts;
    }
}
