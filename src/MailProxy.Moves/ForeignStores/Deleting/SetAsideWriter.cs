using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>Sets mail of one account aside, and knows what is in its finished files.</summary>
/// <param name="user">The canonical name.</param>
/// <param name="notes">Gets a line for each file that stays.</param>
internal sealed class SetAsideWriter(MoveContext context, string user, Account account, TextWriter notes)
{
    private readonly HashSet<UInt128> _saved = [];
    private readonly HashSet<UInt128> _kept = [];
    private readonly List<SetAsideFile> _unverified = [];

    public string User => user;

    /// <summary>The files of <see cref="KeepAsync"/>.</summary>
    public List<SetAsideFile> Files { get; } = [];

    /// <summary>True if this content of a message or a script is in a synced file.</summary>
    public bool Has(UInt128 digest) => _saved.Contains(digest) || _kept.Contains(digest);

    /// <summary>True if it is in a file that stays.</summary>
    public bool Keeps(UInt128 digest) => _kept.Contains(digest);

    /// <summary>Writes a file that <see cref="SavedMail"/> releases after the deletion. Each message gets its digest, if it can be read.</summary>
    public async Task SaveAsync(IEnumerable<Mail> mail, IEnumerable<Script> scripts, CancellationToken stop)
    {
        var due = mail.Where(one => !Has(one.Digest) && !one.IsUnreadable).ToList();
        var dueScripts = scripts.Where(one => !Has(one.Digest)).ToList();
        if (due.Count + dueScripts.Count == 0)
        {
            return;
        }

        var contents = new SavedContents();
        if (await context.Saved.SaveAsync(user, account.Node.Id, ItemsAsync(due, dueScripts, contents, stop), contents, stop) is { } file)
        {
            _unverified.Add(file);
            _saved.UnionWith(contents.Sizes.Keys.Concat(contents.Scripts));
        }
    }

    /// <summary>Writes what the live store lacks to files that stay, one for each cause.</summary>
    public async Task KeepAsync(
        List<Mail> mail, List<Script> scripts, Func<Mail, Absence> ofMail, Func<Script, Absence> ofScript, CancellationToken stop)
    {
        var byCause = mail.Where(one => !Keeps(one.Digest)).ToLookup(one => SetAsideCauses.Of(ofMail(one)));
        var scriptsByCause = scripts.Where(one => !Keeps(one.Digest)).ToLookup(one => SetAsideCauses.Of(ofScript(one)));
        foreach (var cause in byCause.Select(group => group.Key).Union(scriptsByCause.Select(group => group.Key)))
        {
            var contents = new SavedContents();
            var items = ItemsAsync([.. byCause[cause]], [.. scriptsByCause[cause]], contents, stop);
            if (await new LocalSetAside(context).WriteAsync(user, account.Node.Id, cause, items, stop) is { } file)
            {
                _kept.UnionWith(contents.Sizes.Keys.Concat(contents.Scripts));
                Files.Add(file);
                await notes.WriteLineAsync($"{LocalSetAside.Describe(file)}.");
            }
        }
    }

    /// <summary>Deletes the files of <see cref="SaveAsync"/>. Only if nothing was deleted at the store.</summary>
    public async Task DiscardAsync()
    {
        _saved.Clear();
        foreach (var file in _unverified)
        {
            await context.Saved.DiscardAsync(file);
        }

        _unverified.Clear();
    }

    private static MessageItem ItemOf(FetchedMail fetched)
    {
        var words = fetched.Mail.Message.Flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var flags = Enum.GetValues<MessageFlags>().Where(flag => words.Contains($"\\{flag}", StringComparer.OrdinalIgnoreCase))
            .Aggregate(MessageFlags.None, (all, flag) => all | flag);
        return new(fetched.Mail.Uid, flags, [.. words.Where(word => word[0] != '\\')], fetched.Date)
        {
            Content = new MemoryStream(fetched.Content),
        };
    }

    private async IAsyncEnumerable<MailItem> ItemsAsync(
        List<Mail> mail, List<Script> scripts, SavedContents contents, [EnumeratorCancellation] CancellationToken stop)
    {
        Folder? folder = null;
        await foreach (var fetched in FetchAsync(mail, stop).Where(one => !account.Contents.IsOwn(one.Mail.Digest)))
        {
            if (fetched.Mail.Folder.Name != folder?.Name)
            {
                folder = fetched.Mail.Folder;
                yield return contents.Add(new MailboxItem(user, folder.Path, folder.SpecialUse, folder.UidValidity, folder.UidNext));
            }

            yield return contents.Add(ItemOf(fetched), fetched.Mail.Digest);
        }

        // One item for each, because the description of an item has a limit.
        foreach (var script in scripts)
        {
            yield return contents.Add(new ScriptsItem(user, new Scripts([script], "").ToTexts())
            {
                Octets = script.IsUtf8 ? null : new Dictionary<string, byte[]> { [script.Name] = script.Octets },
            });
        }
    }

    // The store sends the next batch while the last one is written.
    private async IAsyncEnumerable<FetchedMail> FetchAsync(List<Mail> mail, [EnumeratorCancellation] CancellationToken stop)
    {
        var batches = Channel.CreateBounded<List<FetchedMail>>(1);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var reading = ReadAsync(mail, batches.Writer, done.Token);
        try
        {
            await foreach (var batch in batches.Reader.ReadAllAsync(stop))
            {
                foreach (var fetched in batch)
                {
                    yield return fetched;
                }
            }

            await reading;
        }
        finally
        {
            await done.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReadAsync(List<Mail> mail, ChannelWriter<List<FetchedMail>> batches, CancellationToken stop)
    {
        try
        {
            var fresh = mail.ConvertAll(one => new Mail(one.Folder, one.Message));
            await account.FetchAsync(fresh, batch => batches.WriteAsync(batch, stop).AsTask(), stop);
            foreach (var (one, read) in mail.Zip(fresh).Where(pair => pair.First.IsUnread))
            {
                (one.Digest, one.IsUnreadable) = (read.Digest, read.IsUnreadable);
            }
        }
        finally
        {
            batches.Complete();
        }
    }
}
