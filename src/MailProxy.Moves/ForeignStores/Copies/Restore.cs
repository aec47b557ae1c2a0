namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Brings files in the format of a backup into a live mailbox, without doubles.</summary>
/// <param name="user">The canonical name that the files have. Mail of other users is passed over.</param>
internal sealed class Restore(Account live, string user)
{
    private Dictionary<UInt128, int> _present = [];
    private HashSet<UInt128> _atStart = [];

    public async Task<IReadOnlyList<MergeResult>> RunAsync(IReadOnlyList<IAsyncEnumerable<MailItem>> files, CancellationToken stop)
    {
        var mail = (await live.ReadAsync(stop)).AllMail();
        await live.DigestAsync(mail, stop);
        _present = mail.CountBy(one => one.Digest).ToDictionary();
        _atStart = [.. _present.Keys];
        var results = new List<MergeResult>();
        foreach (var file in files)
        {
            results.Add(await live.ByImapAsync(session => RestoreAsync(session, file, stop), stop));
        }

        return results;
    }

    private static string FlagsOf(MessageItem message)
    {
        var system = Enum.GetValues<MessageFlags>().Where(flag => flag != MessageFlags.None && message.Flags.HasFlag(flag));
        return string.Join(' ', system.Select(flag => $"\\{flag}").Concat(message.Keywords));
    }

    private async Task<MergeResult> RestoreAsync(ImapSession session, IAsyncEnumerable<MailItem> file, CancellationToken stop)
    {
        var adder = new MailAdder(live, session, await session.ReadAsync(withMessages: false, stop), createsFolders: true);
        try
        {
            await AddAsync(adder, file, stop);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            adder.NoteProblem(exception.Message);
        }

        return adder.Result;
    }

    private async Task AddAsync(MailAdder adder, IAsyncEnumerable<MailItem> file, CancellationToken stop)
    {
        // Messages that are alike, but have different places, each come back.
        var places = new Dictionary<UInt128, HashSet<(string Folder, uint Uid)>>();
        Folder? folder = null;
        await foreach (var item in file.WithCancellation(stop))
        {
            switch (item)
            {
                case MailboxItem mailbox when mailbox.User == user:
                    folder = new(mailbox.Name, mailbox.Name, mailbox.UidValidity, mailbox.UidNext, 0, []);
                    break;
                case MessageItem message when folder is not null:
                    await AddAsync(adder, folder, message, places, stop);
                    break;
                case ScriptsItem scripts when scripts.User == user:
                    foreach (var (name, text) in scripts.Scripts.Texts)
                    {
                        await adder.AddAsync(new(name, scripts.Octets?.GetValueOrDefault(name) ?? Encoding.UTF8.GetBytes(text)), stop);
                    }

                    break;
                case MailboxItem or ScriptsItem:
                    folder = null;
                    adder.NoteProblem($"mail of another user, {item.OwnerOr("")}, was passed over. For a renamed user, give --old-name");
                    break;
                case DamagedItem damaged:
                    adder.NoteProblem(damaged.ToString());
                    break;
                case ProblemItem problem:
                    adder.NoteProblem(problem.Text);
                    break;
            }
        }
    }

    private async Task AddAsync(
        MailAdder adder, Folder folder, MessageItem message, Dictionary<UInt128, HashSet<(string, uint)>> places, CancellationToken stop)
    {
        using var buffer = new MemoryStream();
        await message.Content!.CopyToAsync(buffer, stop);
        var content = buffer.GetBuffer().AsMemory(0, (int)buffer.Length);
        var digest = MailDigest.Of(content.Span);
        if (!_present.ContainsKey(digest) && MboxForm.DigestOf(content.Span) is var changed && _atStart.Contains(changed))
        {
            digest = changed;
        }

        places.TryAdd(digest, []);
        places[digest].Add((folder.Path, message.Uid));
        if (places[digest].Count <= _present.GetValueOrDefault(digest))
        {
            adder.Present++;
        }
        else if (await adder.AddAsync(folder, FlagsOf(message), message.InternalDate, content, stop))
        {
            _present[digest] = _present.GetValueOrDefault(digest) + 1;
        }
    }
}
