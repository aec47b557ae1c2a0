using static MailProxy.Moves.ForeignStores.Clients.ImapClient;

namespace MailProxy.Moves.ForeignStores;

/// <summary>Reads all of a user's mail, to find the messages that a store does not hand out. Many stores close the connection at such a one.</summary>
/// <param name="readsToEnd">True for dsync, which fails at a file whose name has a wrong size, although IMAP may hand it out.</param>
internal sealed class DamageSearch(Account account, bool readsToEnd)
{
    /// <summary>Makes dsync pass a message over.</summary>
    public const string Keyword = "MailProxyDamaged";

    private const int BatchMessages = 256;

    // More than so many damaged messages, which are also more than a tenth, are rather a store's passing fault.
    private const int MostDamaged = 20;

    // RFC 5530 3.
    private static readonly string[] TemporaryCodes = ["UNAVAILABLE", "INUSE", "LIMIT"];

    // The folders in which an earlier move has left the keyword.
    private readonly HashSet<Folder> _flagged = [];

    public List<DamagedMail> Found { get; } = [];

    /// <exception cref="MoveException">The store or a whole folder cannot be read.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        var folders = new List<(Folder Folder, List<uint> Uids)>();
        foreach (var folder in (await account.ReadAsync(stop, withMessages: false)).WithoutMark().Folders)
        {
            folders.Add((folder, await account.ByImapAsync(session => ListAsync(session, folder, stop), stop)));
        }

        var most = Math.Max(MostDamaged, folders.Sum(one => one.Uids.Count) / 10);
        foreach (var (folder, batch) in folders.SelectMany(one => one.Uids.Chunk(BatchMessages).Select(batch => (one.Folder, batch))))
        {
            await SearchAsync(folder, batch, stop);
            if (Found.Count > most)
            {
                throw new MoveException(
                    $"{account.Node.Id} cannot read more than {most} messages of {account.Name}, such as {Found[0]}. "
                    + "So many are not left behind: see whether a disk is missing there")
                {
                    Cause = MoveCauses.Damaged,
                };
            }
        }
    }

    /// <summary>Gives <see cref="Keyword"/> to the damaged messages, and to no others.</summary>
    public Task FlagAsync(CancellationToken stop) => account.ByImapAsync(
        async session =>
        {
            var damaged = Found.ToLookup(mail => mail.Folder, mail => mail.Uid);
            foreach (var folder in _flagged.Union(Found.Select(mail => mail.Folder)))
            {
                Require(await session.Imap.RunAsync($"SELECT {Quote(folder.Name)}", stop), folder.Path);
                Require(await session.Imap.RunAsync($"UID STORE 1:* -FLAGS.SILENT ({Keyword})", stop), folder.Path);
                foreach (var batch in damaged[folder].Chunk(BatchMessages))
                {
                    Require(await session.Imap.RunAsync($"UID STORE {string.Join(',', batch)} +FLAGS.SILENT ({Keyword})", stop), folder.Path);
                }

                await session.LeaveAsync(folder, stop);
            }
        },
        stop);

    private async Task<List<uint>> ListAsync(ImapSession session, Folder folder, CancellationToken stop)
    {
        var uids = new List<uint>();
        if ((await session.StatusAsync(folder.Name, "MESSAGES", stop))?.NumberOf("MESSAGES") > 0)
        {
            await session.ExamineAsync(folder, stop);
            var answer = await session.Imap.RunAsync("UID FETCH 1:* (UID FLAGS)", "FETCH", Take, stop);
            if (!TellsOfExpunge(answer))
            {
                Require(answer, folder.Path);
            }
        }

        return [.. uids.Distinct()];

        void Take(ImapData[] data)
        {
            if (data is [var items] && items.ItemOf("UID") is not null)
            {
                uids.Add(items.NumberOf("UID"));
                if (items.ItemOf("FLAGS")?.Has(Keyword) == true)
                {
                    _flagged.Add(folder);
                }
            }
        }
    }

    private async Task<string?> ReadAsync(ImapSession session, Folder folder, uint[] uids, CancellationToken stop)
    {
        // Some servers hand out nothing for a message whose file is gone.
        var awaited = new HashSet<uint>();
        var fileSizes = new Dictionary<uint, uint>();
        var isCutOff = false;
        using var digest = new MailDigest();
        await using var content = new DigestStream(digest, Stream.Null);
        var set = string.Join(',', uids);
        var wanted = session.IsDovecot ? "UID RFC822.SIZE X-GUID" : "UID RFC822.SIZE";
        var answer = await session.Imap.RunAsync($"UID FETCH {set} ({wanted})", "FETCH", TakeSize, stop);
        if (answer.Status == "BAD")
        {
            answer = await session.Imap.RunAsync($"UID FETCH {set} (UID RFC822.SIZE)", "FETCH", TakeSize, stop);
        }

        if (answer.Status == "OK")
        {
            answer = await session.Imap.FetchAsync(set, Open, TakeContent, stop);
        }

        if (answer.Status == "OK" && readsToEnd)
        {
            answer = await session.Imap.RunAsync($"UID SEARCH UID {set} BODY {Keyword}", stop);
        }

        if (TellsOfExpunge(answer))
        {
            return null;
        }

        if (TemporaryCodes.Contains(answer.Code, StringComparer.OrdinalIgnoreCase))
        {
            throw new MoveException(PrintableText.Of($"the store defers the reading: {answer.Text}")) { Cause = MoveCauses.Other };
        }

        if (answer.Status != "OK")
        {
            return PrintableText.Of($"{answer.Status} {answer.Text}");
        }

        return isCutOff ? MaildirSizes.CutOff : awaited.Count > 0 ? "the store sends no content" : null;

        void TakeSize(ImapData[] data)
        {
            if (data is [var items] && items.ItemOf("RFC822.SIZE") is not null && items.NumberOf("RFC822.SIZE") > 0)
            {
                awaited.Add(items.NumberOf("UID"));
                fileSizes[items.NumberOf("UID")] = MaildirSizes.FileSizeOf(items.ValueOf("X-GUID"), items.NumberOf("RFC822.SIZE"));
            }
        }

        Task<Stream> Open(int length) => Task.FromResult(content.Begin(Stream.Null));

        async Task TakeContent(ImapData items)
        {
            var uid = items.NumberOf("UID");
            isCutOff |= await session.IsCutOffAsync(folder, uid, fileSizes.GetValueOrDefault(uid), content);
            if (content.Octets > 0)
            {
                awaited.Remove(uid);
            }
        }
    }

    private async Task SearchAsync(Folder folder, uint[] uids, CancellationToken stop)
    {
        if (await FindProblemAsync(folder, uids, stop) is null)
        {
            return;
        }

        // A single message is tried twice, because Dovecot corrects a wrong size in a file's name when it fails.
        if (uids.Length > 1)
        {
            await SearchAsync(folder, uids[..(uids.Length / 2)], stop);
            await SearchAsync(folder, uids[(uids.Length / 2)..], stop);
        }
        else if (await FindProblemAsync(folder, uids, stop) is { } problem)
        {
            Found.Add(new(folder, uids[0], problem + await LoggedAsync(stop)));
        }
    }

    // A failed login or EXAMINE is thrown, and so are silence and a temporary refusal. A store in trouble has no damaged messages.
    private async Task<string?> FindProblemAsync(Folder folder, uint[] uids, CancellationToken stop) => await account.ByImapAsync(
        async session =>
        {
            await session.ExamineAsync(folder, stop);
            try
            {
                return await ReadAsync(session, folder, uids, stop);
            }
            catch (MoveException exception) when (exception is { Cause: null, InnerException: not OperationCanceledException })
            {
                return exception.Message;
            }
        },
        stop);

    private async Task<string> LoggedAsync(CancellationToken stop) =>
        account.Doveadm is { } doveadm ? (await doveadm.ErrorAsync(account.Name, stop, onlyLast: true)).Text : "";
}

internal sealed record DamagedMail(Folder Folder, uint Uid, string Cause)
{
    public override string ToString() => $"UID {Uid} of {PrintableText.Of(Folder.Path)} ({Cause})";
}
