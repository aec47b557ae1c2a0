using MailProxy.Moves.ForeignStores;
using MailProxy.Store.Engine.Contents;
using MailProxy.Store.Engine.Moves;
using Row = MailProxy.Store.Engine.Database.StoredMessage;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>Shows a disk in memory to the real <see cref="DeletionGate"/>.</summary>
internal sealed class ReferenceDisk(MemoryStore store) : ICopyDisk
{
    private readonly Dictionary<(ulong Folder, uint Uid, string Content), int> _links = [];
    private readonly List<StoredMessage> _contents = [];

    /// <summary>Nothing waits on a disk in memory.</summary>
    public static T Done<T>(Task<T> task)
    {
        Assert.True(task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    public static async Task<byte[]> TarAsync(IEnumerable<MailItem> items)
    {
        using var tar = new MemoryStream();
        await MailTar.WriteAsync(items.ToAsyncEnumerable(), tar, new(), CancellationToken.None);
        return tar.ToArray();
    }

    public Stream Open(Row message) => store.Damaged.Contains(_contents[(int)message.Link].Body)
        ? throw new DamagedContentException("Its content is missing.")
        : new MemoryStream(Encoding.Latin1.GetBytes(_contents[(int)message.Link].Content));

    public byte[] ReadRemains(Row message) => [];

    public async Task<SetAsideFile?> SetAsideAsync(string user, string cause, IEnumerable<MailItem> items, CancellationToken stop)
    {
        var now = store.Network.Time.GetUtcNow();
        var name = $"{user}_{store.Id}_{store.Network.NextNumber()}.tar";
        var file = new SetAsideFile(user, store.Id, now, Ends: null)
        {
            Cause = cause,
            Name = name,
            Machine = store.Id,
            Path = $"/set-aside/moves/{name}",
        };
        var tar = await TarAsync(items.Select(item =>
        {
            file.Messages += item is MessageItem ? 1 : 0;
            file.Octets += item.Content?.Length ?? 0;
            file.Scripts += (item as ScriptsItem)?.Scripts.Texts.Count ?? 0;
            return item;
        }));
        if (file is { Messages: 0, Scripts: 0 })
        {
            return null;
        }

        store.Disk[user] = store.Disk[user] with { SetAside = store.Disk[user].SetAside.Add(new(file, tar)) };
        return file;
    }

    public MailCopy ListOwn(string user) =>
        new([.. store.Disk[user].Folders.Select(one => List(one.Key, one.Value))], store.Disk[user].Scripts);

    /// <param name="newHead">Has the names that the running pass has brought.</param>
    public MailCopy ListStaged(StoredStage? stage, ExportHead? newHead = null)
    {
        if (stage is null)
        {
            return new([], UserScripts.None);
        }

        var names = (newHead?.Names ?? []).Concat(stage.Head?.Names ?? []).ToLookup(name => name.Mailbox, name => name.Name);
        string NameOf(ulong number) => names[number].FirstOrDefault(CopyFolder.Unnamed);
        return new(
            [
                .. stage.Folders.Select(one => List(NameOf(one.Key), one.Value)),
                .. stage.Displaced.Select(one => List(NameOf(one.Number), one.Folder) with { IsDisplaced = true }),
            ],
            stage.Head?.Scripts ?? UserScripts.None);
    }

    public CopyFolder List(string name, StoredFolder folder) => new(
        folder.Id, name, folder.Use, folder.UidValidity, Math.Max(folder.UidNext, folder.Messages.Keys.LastOrDefault() + 1),
        [.. folder.Messages.Select(one => RowOf(folder.Id, one.Key, one.Value))]);

    private Row RowOf(ulong folder, uint uid, StoredMessage message)
    {
        if (_links.TryAdd((folder, uid, message.Content), _contents.Count))
        {
            _contents.Add(message);
        }

        var words = message.Flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var flags = (MessageFlags)Enum.GetValues<MessageFlags>().Where(flag => words.Contains($"\\{flag}")).Sum(flag => (int)flag);
        return new(
            new(uid, message.ModSeq, flags, [.. words.Where(word => word[0] != '\\')], message.Date, message.Content.Length),
            (ulong)_links[(folder, uid, message.Content)]);
    }
}
