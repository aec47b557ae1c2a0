using System.Runtime.CompilerServices;

namespace MailProxy.ForeignStores.Deleting;

/// <summary>Sets mail of one account aside, and knows what is in its finished files.</summary>
/// <param name="user">The canonical name.</param>
/// <param name="notes">Gets a line for each file.</param>
internal sealed class SetAsideWriter(MoveContext context, string user, Account account, TextWriter notes)
{
    private readonly HashSet<UInt128> _mail = [];
    private readonly HashSet<UInt128> _scripts = [];

    public string User => user;

    public List<SetAsideFile> Files { get; } = [];

    public bool Has(Mail mail) => _mail.Contains(mail.Digest);

    public bool Has(Script script) => _scripts.Contains(script.Digest);

    /// <summary>Writes one file that ends, for what the user has deleted, and one that stays, for the rest.</summary>
    public async Task WriteAsync(List<Mail> mail, List<Script> scripts, Fates fates, CancellationToken stop)
    {
        foreach (var isDeleted in new[] { false, true })
        {
            var chosen = mail.FindAll(one => !Has(one) && isDeleted == (fates.Of(one) == Fate.Deleted));
            var chosenScripts = scripts.FindAll(one => !Has(one) && isDeleted == (fates.Of(one) == Fate.Deleted));
            if (chosen.Count + chosenScripts.Count > 0)
            {
                await account.ByImapAsync(session => WriteAsync(session, chosen, chosenScripts, isDeleted, stop), stop);
            }
        }
    }

    private static MessageItem ItemOf(Mail mail, byte[] content, DateTimeOffset date)
    {
        var words = mail.Message.Flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var flags = Enum.GetValues<MessageFlags>().Where(flag => words.Contains($"\\{flag}", StringComparer.OrdinalIgnoreCase))
            .Aggregate(MessageFlags.None, (all, flag) => all | flag);
        return new(mail.Uid, flags, [.. words.Where(word => word[0] != '\\')], date) { Content = new MemoryStream(content) };
    }

    private async Task WriteAsync(ImapSession session, List<Mail> mail, List<Script> scripts, bool isDeleted, CancellationToken stop)
    {
        var written = new List<UInt128>();
        var items = ItemsAsync(session, mail, scripts, written, stop);
        if (await new LocalSetAside(context).WriteAsync(user, account.Node.Id, isDeleted ? SetAsideCauses.Deleted : SetAsideCauses.Unexplained, items, stop) is { } file)
        {
            _mail.UnionWith(written);
            _scripts.UnionWith(scripts.Select(script => script.Digest));
            Files.Add(file);
            await notes.WriteLineAsync($"{LocalSetAside.Describe(file)}.");
        }
    }

    private async IAsyncEnumerable<MailItem> ItemsAsync(
        ImapSession session, List<Mail> mail, List<Script> scripts, List<UInt128> written, [EnumeratorCancellation] CancellationToken stop)
    {
        foreach (var group in mail.GroupBy(one => one.Folder))
        {
            var folder = group.Key;
            await session.ExamineAsync(folder, stop);
            yield return new MailboxItem(user, folder.Path, folder.SpecialUse, folder.UidValidity, folder.UidNext);
            foreach (var one in group)
            {
                if (await session.FetchAsync(one.Uid, stop) is var (content, date) && MailDigest.Of(content) == one.Digest)
                {
                    yield return ItemOf(one, content, date);
                    written.Add(one.Digest);
                }
            }
        }

        // One item for each, because the description of an item has a limit.
        foreach (var script in scripts)
        {
            yield return new ScriptsItem(user, new Scripts([script], "").ToTexts())
            {
                Octets = script.IsUtf8 ? null : new Dictionary<string, byte[]> { [script.Name] = script.Octets },
            };
        }
    }
}
