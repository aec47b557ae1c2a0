namespace MailProxy.ForeignStores;

/// <summary>Makes sure that the new store has what a purge would delete. Each method throws <see cref="MoveException"/> if it has not.</summary>
internal static class PurgeCheck
{
    /// <summary>A move goes on without a script that the new store refuses, or cannot take.</summary>
    public static async Task RequireScriptsAsync(UserScripts? old, Account target, CancellationToken stop)
    {
        if (old is null or { Texts.IsEmpty: true })
        {
            return;
        }

        var copies = await target.ReadScriptsAsync(stop);
        if (old.Texts.FirstOrDefault(script => copies?.Texts.GetValueOrDefault(script.Key) != script.Value).Key is { } name)
        {
            throw new MoveException($"{target.Node.Id} does not show its Sieve script '{PrintableText.Of(name)}'");
        }
    }

    public static async Task RequireMailAsync(Account source, Mailbox old, Account target, CancellationToken stop)
    {
        var copies = (await target.ReadDigestsAsync((await target.ReadAsync(stop, withMessages: false)).Folders, stop))
            .SelectMany(folder => folder.Messages.Values).ToHashSet();
        RequireNone(
            (await source.ReadDigestsAsync(old.Folders.Where(folder => folder.Path != OldCopy.Mark), stop))
                .Sum(folder => folder.Messages.Values.Count(digest => !copies.Contains(digest))),
            target);
    }

    /// <summary>For a reference store, which IMAP cannot read after its fence. A copy has the UIDVALIDITY and UID of its original.</summary>
    public static async Task RequireMailAsync(ExportHead old, Func<ulong, Task<ExportUids>> readUids, Account target, CancellationToken stop)
    {
        var (present, lacking) = (await target.ReadAsync(stop), 0L);
        foreach (var name in old.Names.Where(name => name.Mailbox != 0))
        {
            var uids = await readUids(name.Mailbox);
            var copy = present.CopyOf(new(name.Name, name.Name, name.UidValidity, name.UidNext, 0, []));
            List<uint> copies = copy?.UidValidity == name.UidValidity ? [.. copy.Messages.Select(message => message.Uid)] : [];
            lacking += uids.Ranges.Chunk(2).Sum(range => range[^1] - range[0] + 1L) - (copies.Count - uids.Missing(copies).Count);
        }

        RequireNone(lacking, target);
    }

    private static void RequireNone(long lacking, Account target)
    {
        if (lacking > 0)
        {
            throw new MoveException($"the move was interrupted, and {target.Node.Id} does not have {lacking} of its messages any more");
        }
    }
}
