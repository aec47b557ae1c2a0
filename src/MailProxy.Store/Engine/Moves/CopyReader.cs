namespace MailProxy.Store.Engine.Moves;

/// <summary>Reads the content of one user's copies. It digests each message once, and never trusts a stored digest.</summary>
internal sealed class CopyReader(string user, ICopyDisk disk)
{
    private const string DamagedKeyword = "$Damaged";

    private readonly Dictionary<ulong, UInt128> _digests = [];

    public int Count => _digests.Count;

    /// <summary>Returns 0 for a damaged message.</summary>
    public UInt128 DigestOf(StoredMessage message, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (_digests.TryGetValue(message.Link, out var known))
        {
            return known;
        }

        try
        {
            using var content = disk.Open(message);
            return _digests[message.Link] = MailDigest.Of(content);
        }
        catch (DamagedContentException)
        {
            return 0;
        }
    }

    public LiveMail Digest(MailCopy copy, CancellationToken stop)
    {
        var folders =
            from folder in copy.Folders
            let digests = folder.Messages.ToDictionary(message => message.Entry.Uid, message => DigestOf(message, stop))
            select new LiveFolder(folder.Name, folder.UidValidity, folder.UidNext, digests);
        return new("", [.. folders], CopyComparison.DigestsOf(copy.Scripts));
    }

    /// <summary>Returns the user's own mail, and then what only the staged copy has.</summary>
    public IEnumerable<MailItem> ReadBoth(MailCopy own, MailCopy staged, CancellationToken stop)
    {
        foreach (var item in Read(own, withRemains: false, stop))
        {
            yield return item;
        }

        var comparison = new CopyComparison([], Digest(own, stop));
        var rest = staged.Only((_, message) => !comparison.Has(DigestOf(message, stop)));
        foreach (var item in Read(rest with { Scripts = comparison.Missing(staged.Scripts) }, withRemains: false, stop))
        {
            yield return item;
        }
    }

    /// <param name="withRemains">True for what is left of a damaged message, false for an item that names it.</param>
    public IEnumerable<MailItem> Read(MailCopy copy, bool withRemains, CancellationToken stop)
    {
        foreach (var folder in copy.Folders.Where(folder => folder.Messages.Count > 0))
        {
            yield return new MailboxItem(user, folder.Name, folder.SpecialUse, folder.UidValidity, folder.UidNext);
            foreach (var message in folder.Messages)
            {
                var entry = message.Entry;
                var item = new MessageItem(entry.Uid, entry.Flags, entry.Keywords, entry.InternalDate);
                if (DigestOf(message, stop) != 0)
                {
                    using var content = disk.Open(message);
                    yield return item with { Content = content };
                }
                else if (!withRemains)
                {
                    yield return new DamagedItem(user, folder.Name, entry.Uid, "It cannot be read.");
                }
                else if (disk.ReadRemains(message) is { Length: > 0 } remains)
                {
                    yield return item with { Keywords = [.. item.Keywords, DamagedKeyword], Content = new MemoryStream(remains) };
                }
            }
        }

        if (!copy.Scripts.Texts.IsEmpty)
        {
            yield return new ScriptsItem(user, copy.Scripts);
        }
    }
}
