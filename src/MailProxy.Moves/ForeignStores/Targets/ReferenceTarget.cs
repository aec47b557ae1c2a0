using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;

namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>A reference store that gets a user's mail from this process, which reads it at any IMAP server.</summary>
/// <param name="stores">Sends the steps that are the same as in a move between two reference stores.</param>
internal sealed class ReferenceTarget(Account source, MoveRecord of, MoveContext context, StoreApiMover stores, SieveTools tools) : ICopyTarget
{
    // One request brings at most this much, so that it ends within the time limit of the store's API.
    private const int BatchMessages = 256;
    private const long BatchOctets = 32 * 1024 * 1024;

    // One request lists the folders that have at most so many messages together, or one larger folder.
    private const int ListedMessages = 50_000;

    // A pass that brings less than this takes its time for other things than mail, and so would the next.
    private const int FewMessages = 20;
    private const long FewOctets = 1024 * 1024;

    // How often one pass begins again with a new list of folders. It copies nothing twice but a renamed folder.
    private const int Listings = 10;

    private readonly UidlMatch _uidls = new(source);

    // The digest of each pushed UID, by the number of its mailbox.
    private readonly Dictionary<ulong, Dictionary<uint, UInt128>> _pushed = [];

    // How often each folder was begun again, because its UIDs had come to stand for other messages.
    private readonly Dictionary<string, int> _restarts = [];
    private string? _lostUidls;
    private CopyProgress _copied;
    private PushEnd? _end;

    public IReadOnlyList<Script> CopiedScripts { get; private set; } = [];

    public bool TakesScripts => true;

    public bool ProvesUidls => true;

    public bool IsCaughtUp { get; private set; }

    public async Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop) => await AskAsync(client => client.GetAsync(of.User, stop)) switch
    {
        var state when state.ActivatedMove == move.Id => move.Step >= MoveStep.Activating && state.Serving != UserServing.Fenced
            ? null : $"{of.To} has served {of.User} since this step of the move",
        { BlocksArrival: true } => StoreApiMover.HasLiveMail(move).TrimEnd('.'),
        _ => null,
    };

    public Task<FolderPlan> PlanAsync(Mailbox mail, CancellationToken stop) =>
        Task.FromResult(new FolderPlan(mail, Naming.OfReferenceStore, CopyWay.Push));

    // This process copies, and has reached both stores by now.
    public Task TryPathAsync(Mailbox mail, bool isShared, CancellationToken stop) => Task.CompletedTask;

    public Task<string?> SettingForUidlsAsync(string? format, CancellationToken stop) => Task.FromResult<string?>(null);

    public async Task<IReadOnlyList<MoveNote>> ForetellAsync(FolderPlan plan, Scripts? scripts, CancellationToken stop)
    {
        await stores.RequireGateAsync(of, stop);
        if (scripts is not null && !StoreLimits.CanKeep(scripts.ToTexts()))
        {
            throw new MoveException($"{of.User} has more or larger Sieve scripts than {of.To} can keep (docs/store-sieve.md). Delete some first.")
            {
                Cause = MoveCauses.Scripts,
            };
        }

        var state = await AskAsync(client => client.GetAsync(of.User, stop));
        List<MoveNote> notes = [.. Forecast.OfQuota(plan.Source, of.To, state.QuotaOctets, state.QuotaMessages)];
        foreach (var script in scripts?.All ?? [])
        {
            if (!ScriptPlan.IsKeptOriginal(script, scripts!) && tools.ProblemOf(script.Text) is { } why)
            {
                notes.Add(Forecast.OfScript(script.Name, of.To, why));
            }

            if (!script.IsUtf8)
            {
                var name = PrintableText.Of(script.Name);
                notes.Add(new(
                    MoveCauses.Scripts,
                    $"The Sieve script '{name}' is not UTF-8, and is read as ISO 8859-1. No purge deletes the original."));
            }
        }

        return notes;
    }

    public async Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        await stores.DropOtherCopyAsync(of, stop);
        var before = _copied;
        var (whole, removed) = await CopyFoldersAsync(progress, stop);
        var mail = whole.WithoutMark();
        await RequireAllHandedOutAsync(mail, stop);
        var uidls = await ReadUidlsAsync(mail, stop);
        IsCaughtUp = _copied.Messages - before.Messages < FewMessages && _copied.Octets - before.Octets < FewOctets;
        var plan = await PlanAsync(mail, stop);
        var scripts = isLast ? await source.HandWritten.ReadWithOthersAsync(plan, warn: null, stop) : null;
        CopiedScripts = [.. (scripts ?? Scripts.None).All.Where(script => script.IsUtf8)];
        scripts = scripts is null ? null : new ScriptPlan(scripts, plan, copy: null, tools).Wanted;
        _end = new(
            isLast ? of.Id : null, NamesOf(mail), [.. mail.Subscriptions.Select(StoreLimits.NameOf).OfType<string>()], removed,
            scripts?.ToTexts(), uidls)
        {
            HasGaps = whole.Mark is not null || source.Skipped.Count > 0,
        };
        var state = await AskAsync(client => client.EndPushAsync(of.User, of.Id, _end, stop));
        await stores.EndPassAsync(of, isLast, state.SetAside, stop);
    }

    public async Task<LastLook> CompareAsync(CancellationToken stop)
    {
        var mail = (await source.ReadAsync(stop)).WithoutMark();
        var copies = new List<Folder>();
        foreach (var folders in ListBatches(mail.Folders.Where(folder => _end!.Removed.ContainsKey(NumberOf(folder)))))
        {
            copies.AddRange(folders.Zip(await ListEachAsync(folders, stop), (folder, copy) => folder with
            {
                UidNext = copy.UidNext,
                HighestModSeq = copy.HighestModSeq,
                Messages = [.. copy.Messages.Select(message => new Message(message.Uid, Sorted(message.Flags), message.ModSeq, 0))],
            }));
        }

        // Reading a folder's list marks the copy as incomplete. A store that has lost the copy since must not call it complete.
        var compared = copies.ToDictionary(NumberOf, copy => PushEnd.SumOf(copy.Messages.Select(message => message.Uid)));
        await AskAsync(client => client.EndPushAsync(of.User, of.Id, _end! with { Compared = compared }, stop));
        var all = mail.AllMail();
        if (MailboxComparison.Compare(mail, mail with { Folders = copies }, withSizes: false) is { } difference)
        {
            return new(mail, all, difference);
        }

        await source.DigestAsync(all, stop);
        var numbers = mail.Folders.ToDictionary(folder => folder.Name, NumberOf);
        var other = all.Find(one => one.Digest == 0 || one.Digest != _pushed[numbers[one.Folder.Name]].GetValueOrDefault(one.Uid));
        return new(mail, all, other is null ? null : MailboxComparison.OfContent(other));
    }

    public Task<string?> FindLostUidlsAsync(bool isLast, CancellationToken stop)
    {
        if (_lostUidls is not null)
        {
            throw new MoveException(_lostUidls);
        }

        return Task.FromResult(isLast && _uidls.Hidden > 0 ? UidlMatch.OfHiddenMail(_uidls.Hidden, of.From, of.To) : null);
    }

    public Task<bool> TryRepairUidlsAsync(CancellationToken stop) => Task.FromResult(false);

    public Task<bool> TakesAnnotationsAsync(CancellationToken stop) => Task.FromResult(false);

    public Task ActivateAsync(MoveRecord move, CancellationToken stop) => stores.ActivateAsync(move, stop);

    public Task<bool> DropAsync(MoveRecord move, CancellationToken stop) => stores.DropCopyAsync(move, stop);

    private static string Sorted(string flags) =>
        flags.Contains(' ', StringComparison.Ordinal) ? ImapSession.FlagsOf(flags.Split(' ')) : flags;

    // A folder that is begun again gets a new number. The store drops the earlier copy when the new one is there.
    private ulong NumberOf(Folder folder)
    {
        var key = $"{folder.UidValidity} {_restarts.GetValueOrDefault(folder.Name)} {folder.Name}";
        return (BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) >> 12) + 1;
    }

    private List<ExportedName> NamesOf(Mailbox mail)
    {
        var names = mail.Folders.Select(folder => new ExportedName(
            StoreLimits.NameOf(folder.Path) ?? folder.Path, (byte)folder.SpecialUse, NumberOf(folder), folder.UidValidity, folder.UidNext,
            folder.Messages.Select(message => message.ModSeq).Append(folder.HighestModSeq).Append(1UL).Max())).ToList();
        var parents = names.SelectMany(name => Enumerable.Range(1, name.Name.Length - 1).Where(at => name.Name[at] == '/').Select(at => name.Name[..at]));
        return [.. names, .. parents.Except(names.Select(name => name.Name)).Select(parent => new ExportedName(parent, 0, 0, 0, 0, 0))];
    }

    private static async Task WriteLengthAsync(Stream body, int length, CancellationToken stop)
    {
        var octets = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(octets, length);
        await body.WriteAsync(octets, stop);
    }

    private static async Task WriteAsync(Stream body, Message message, DateTimeOffset? date, CancellationToken stop)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(new(message.Uid, Math.Max(1, message.ModSeq), message.Flags, date), MoveJson.Default.PushedMessage);
        await WriteLengthAsync(body, json.Length, stop);
        await body.WriteAsync(json, stop);
    }

    private static IEnumerable<List<Folder>> ListBatches(IEnumerable<Folder> folders)
    {
        (List<Folder> batch, long messages) = ([], 0);
        foreach (var folder in folders)
        {
            if (batch.Count == PushedName.MaxPerRequest || (batch.Count > 0 && messages + folder.Messages.Count > ListedMessages))
            {
                yield return batch;
                (batch, messages) = ([], 0);
            }

            batch.Add(folder);
            messages += folder.Messages.Count;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private static IEnumerable<List<Message>> Batches(IEnumerable<Message> messages)
    {
        (List<Message> batch, long octets) = ([], 0);
        foreach (var message in messages)
        {
            batch.Add(message);
            if ((octets += message.Size) >= BatchOctets || batch.Count == BatchMessages)
            {
                yield return batch;
                (batch, octets) = ([], 0);
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    // Returns what was listed, and the UIDs that only the copy has.
    private async Task<(Mailbox Whole, Dictionary<ulong, uint[]> Removed)> CopyFoldersAsync(Action<CopyProgress> progress, CancellationToken stop)
    {
        Mailbox? listed = null;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await source.ByImapAsync(ListAndCopyAsync, stop);
            }
            catch (MoveException) when (listed is not null && attempt < Listings)
            {
                // The user may have renamed or deleted a folder since it was listed.
                var present = (await source.ReadAsync(stop, withMessages: false)).Folders.Select(folder => folder.Name);
                if (!listed.Folders.ExceptBy(present, folder => folder.Name).Any())
                {
                    throw;
                }
            }
        }

        async Task<(Mailbox, Dictionary<ulong, uint[]>)> ListAndCopyAsync(ImapSession session)
        {
            session.ListsModSeqs = true;
            listed = await session.ReadAsync(withMessages: true, stop);
            var removed = new Dictionary<ulong, uint[]>();
            foreach (var folders in ListBatches(listed.WithoutMark().Folders))
            {
                var copies = await ListEachAsync(folders, stop);
                var opened = folders.Zip(copies).Where(one => !IsCopied(one.First, one.Second)).Select(one => one.First).ToList();
                session.Imap.Plan(opened.Select(folder => source.Contents.VisitFor(folder.AllMail())));
                foreach (var (folder, copy) in folders.Zip(copies))
                {
                    // The folder is opened once, because a server may number its messages anew at each opening.
                    if (opened.Contains(folder))
                    {
                        await session.ExamineAsync(folder, stop);
                    }

                    var gone = await CopyAsync(session, folder, copy, progress, stop);
                    removed[NumberOf(folder)] = gone;
                }
            }

            return (listed, removed);
        }
    }

    // Cyrus answers for a message whose file is gone as for an expunged one, but goes on listing it.
    private async Task RequireAllHandedOutAsync(Mailbox listed, CancellationToken stop)
    {
        var lacking = listed.Folders.SelectMany(folder =>
        {
            var pushed = _pushed.GetValueOrDefault(NumberOf(folder)) ?? [];
            return folder.AllMail().Where(mail => !pushed.ContainsKey(mail.Uid));
        }).ToList();
        await source.DigestAsync(lacking, stop);
        await source.RemoveExpungedAsync(lacking, stop);
        if (lacking.Find(mail => mail.IsUnreadable) is { } first)
        {
            throw new MoveException($"{of.From} lists UID {first.Uid} of {PrintableText.Of(first.Folder.Path)}, and does not hand it out")
            {
                Cause = MoveCauses.Copy,
            };
        }
    }

    private async Task<KeptUidls?> ReadUidlsAsync(Mailbox mail, CancellationToken stop)
    {
        try
        {
            _lostUidls = null;
            return source.HasPop3 && mail.Inbox is { } inbox ? await _uidls.ReadAsync(inbox, stop) : null;
        }
        catch (MoveException exception)
        {
            _lostUidls = exception.Message;
            return null;
        }
    }

    // True if nothing must be read in this folder: by its GUID, each message is known to have the content that the copy has.
    private bool IsCopied(Folder folder, PushedMailbox copy)
    {
        var mail = folder.AllMail();
        source.Contents.Recall(mail);
        var present = copy.Messages.Select(message => message.Uid).ToHashSet();
        var pushed = _pushed.GetValueOrDefault(NumberOf(folder)) ?? [];
        return mail.TrueForAll(one => one.Digest != 0 && present.Contains(one.Uid) && pushed.GetValueOrDefault(one.Uid) == one.Digest);
    }

    // Returns the UIDs that only the copy has.
    private async Task<uint[]> CopyAsync(
        ImapSession session, Folder folder, PushedMailbox listed, Action<CopyProgress> progress, CancellationToken stop)
    {
        var present = await FindFittingCopyAsync(session, folder, listed, stop);
        var changed = folder.Messages.Where(message => present.GetValueOrDefault(message.Uid) is { } copy
            && (copy.ModSeq != Math.Max(1, message.ModSeq) || !Sorted(copy.Flags).Equals(message.Flags, StringComparison.OrdinalIgnoreCase)));
        foreach (var batch in changed.Chunk(BatchMessages * 16))
        {
            await PushAsync(folder, async body =>
            {
                foreach (var message in batch)
                {
                    await WriteLengthAsync(body, -1, stop);
                    await WriteAsync(body, message, null, stop);
                }
            }, stop);
        }

        foreach (var batch in Batches(folder.Messages.Where(message => !present.ContainsKey(message.Uid))))
        {
            await PushAsync(folder, body => FetchAsync(session, folder, batch.ToDictionary(message => message.Uid), body, stop), stop);
            progress(_copied);
        }

        return [.. present.Keys.Except(folder.Messages.Select(message => message.Uid))];
    }

    // Returns what the copy has, once each UID in it stands for the same content as at the old store.
    private async Task<Dictionary<uint, PushedMessage>> FindFittingCopyAsync(ImapSession session, Folder folder, PushedMailbox copy, CancellationToken stop)
    {
        while (true)
        {
            var number = NumberOf(folder);
            if (!_pushed.TryGetValue(number, out var pushed))
            {
                // An earlier run of this move may have pushed messages.
                if (copy.Messages.Count > 0)
                {
                    copy = await stores.AskLongAsync(
                        of, (client, token) => client.DigestPushedAsync(of.User, of.Id, number, folder.UidValidity, token), stop);
                }

                pushed = copy.Messages.ToDictionary(message => message.Uid, message => message.Digest ?? 0);
                _pushed[number] = pushed;
            }

            var present = copy.Messages.ToDictionary(message => message.Uid);
            var common = folder.AllMail().FindAll(mail => present.ContainsKey(mail.Uid));
            await source.Contents.DigestAsync(session, common, stop);
            if (common.TrueForAll(mail => mail.Digest == 0 || mail.Digest == pushed.GetValueOrDefault(mail.Uid)))
            {
                return present;
            }

            _restarts[folder.Name] = _restarts.GetValueOrDefault(folder.Name) + 1;
            copy = await ListAsync(folder, stop);
        }
    }

    private async Task FetchAsync(ImapSession session, Folder folder, Dictionary<uint, Message> wanted, Stream body, CancellationToken stop)
    {
        using var digest = new MailDigest();
        await using var content = new DigestStream(digest, body);
        var pushed = _pushed[NumberOf(folder)];
        var answer = await session.Imap.FetchAsync(
            string.Join(',', wanted.Keys),
            async length =>
            {
                _copied = new(_copied.Messages + 1, _copied.Octets + length);
                await WriteLengthAsync(body, length, stop);
                return content.Begin(body);
            },
            async items =>
            {
                if (!wanted.Remove(items.NumberOf("UID"), out var message))
                {
                    throw new MoveException("the store sent a message that was not asked for");
                }

                if (await session.IsCutOffAsync(folder, message.Uid, message.FileSize, content))
                {
                    throw new MoveException($"UID {message.Uid}: {MaildirSizes.CutOff}");
                }

                pushed[message.Uid] = digest.End();
                source.Contents.Remember(new(folder, message) { Digest = pushed[message.Uid] });
                await WriteAsync(body, message, ImapSession.DateOf(items), stop);
            },
            stop);
        if (!ImapClient.TellsOfExpunge(answer))
        {
            ImapClient.Require(answer, $"from UID {wanted.Keys.DefaultIfEmpty().Min()}");
        }
    }

    private async Task<IReadOnlyList<PushedMailbox>> ListEachAsync(List<Folder> folders, CancellationToken stop)
    {
        var names = folders.ConvertAll(folder => new PushedName(NumberOf(folder), folder.UidValidity));
        return await AskAsync(client => client.ListPushedAsync(of.User, of.Id, names, stop));
    }

    private Task<PushedMailbox> ListAsync(Folder folder, CancellationToken stop) =>
        AskAsync(client => client.ListPushedAsync(of.User, of.Id, NumberOf(folder), folder.UidValidity, stop));

    private async Task PushAsync(Folder folder, Func<Stream, Task> write, CancellationToken stop)
    {
        using var content = new WrittenContent(write);
        try
        {
            await AskAsync(client => client.PushAsync(of.User, of.Id, NumberOf(folder), folder.UidValidity, content, stop));
        }
        catch (MoveException) when (content.Fault is { } fault)
        {
            throw new MoveException($"{PrintableText.Of(folder.Path)}: {fault.Message}", fault) { Cause = MoveCauses.Copy };
        }
    }

    private async Task<T> AskAsync<T>(Func<StoreMoveClient, Task<T>> ask)
    {
        try
        {
            return await context.Clients.AskAsync(context.ServerOf(of.To, of.User, null), ask);
        }
        catch (MoveException exception)
        {
            // The text names its store, also within a session at the old one.
            exception.Data[nameof(Account)] = of.To;
            throw;
        }
    }

    private sealed class WrittenContent(Func<Stream, Task> write) : HttpContent
    {
        /// <summary>Why the old store did not send the content.</summary>
        public MoveException? Fault { get; private set; }

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            try
            {
                await write(stream);
            }
            catch (MoveException fault)
            {
                Fault = fault;
                throw new IOException(fault.Message, fault);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
