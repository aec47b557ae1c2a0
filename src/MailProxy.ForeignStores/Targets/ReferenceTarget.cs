using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;

namespace MailProxy.ForeignStores.Targets;

/// <summary>A reference store that gets a user's mail from this process, which reads it at any IMAP server.</summary>
/// <param name="stores">Sends the steps that are the same as in a move between two reference stores.</param>
/// <param name="scriptProblem">Returns why the store cannot run a Sieve script, or null.</param>
internal sealed class ReferenceTarget(
    Account source, MoveRecord of, MoveContext context, StoreApiMover stores, Func<string, string?> scriptProblem) : ICopyTarget
{
    // One request brings at most this much, so that it ends within the time limit of the store's API.
    private const int BatchMessages = 256;
    private const long BatchOctets = 32 * 1024 * 1024;

    private readonly UidlMatch _uidls = new(source);
    private string? _lostUidls;
    private CopyProgress _copied;
    private PushEnd? _end;

    public async Task<string?> FindObstacleAsync(MoveRecord move, CancellationToken stop) => await AskAsync(client => client.GetAsync(of.User, stop)) switch
    {
        var state when state.ActivatedMove == move.Id => move.Step >= MoveStep.Activating && state.Serving != UserServing.Fenced
            ? null : $"{of.To} has served {of.User} since this step of the move",
        { Serving: UserServing.Serving, HasMail: true } => StoreApiMover.HasLiveMail(move).TrimEnd('.'),
        _ => null,
    };

    public Task<IReadOnlyList<string>> ForetellAsync(Mailbox mail, UserScripts? scripts, CancellationToken stop)
    {
        if (mail.Folders.FirstOrDefault(folder => StoreLimits.NameOf(folder.Path) is null) is { } odd)
        {
            throw new MoveException($"{of.To} cannot have a folder with the name '{PrintableText.Of(odd.Path)}'. Rename it first.");
        }

        return scripts is not null && !StoreLimits.CanKeep(scripts)
            ? throw new MoveException($"{of.User} has more or larger Sieve scripts than {of.To} can keep (docs/store-sieve.md). Delete some first.")
            : Task.FromResult<IReadOnlyList<string>>(
            [
                .. Forecast.OfNames(mail, "", '/', _ => false),
                .. from script in scripts?.Texts ?? []
                   let why = scriptProblem(script.Value)
                   where why is not null
                   select Forecast.OfScript(script.Key, of.To, why),
            ]);
    }

    public async Task PassAsync(bool isLast, Action<CopyProgress> progress, CancellationToken stop)
    {
        await stores.DropOtherCopyAsync(of, stop);
        var removed = new Dictionary<ulong, uint[]>();
        var mail = await source.ByImapAsync(
            async session =>
            {
                var read = await session.ReadAsync(withMessages: true, stop);
                foreach (var folder in read.Folders)
                {
                    removed[NumberOf(folder)] = await CopyAsync(session, folder, progress, stop);
                }

                return read;
            },
            stop);
        var uidls = await ReadUidlsAsync(mail, stop);
        _end = new(
            isLast ? of.Id : null, NamesOf(mail), [.. mail.Subscriptions.Select(StoreLimits.NameOf).OfType<string>()], removed,
            isLast ? await source.ReadScriptsAsync(stop) : null, uidls);
        await AskAsync(client => client.EndPushAsync(of.User, of.Id, _end, stop));
    }

    public async Task<(Mailbox Source, Mailbox Copy)> ReadBothAsync(CancellationToken stop)
    {
        var mail = await source.ReadAsync(stop);
        var copies = new List<Folder>();
        foreach (var folder in mail.Folders.Where(folder => _end!.Removed.ContainsKey(NumberOf(folder))))
        {
            var copy = await ListAsync(folder, stop);
            copies.Add(folder with
            {
                UidNext = copy.UidNext,
                HighestModSeq = copy.HighestModSeq,
                Messages = [.. copy.Messages.Select(message => new Message(message.Uid, Sorted(message.Flags), message.ModSeq, 0))],
            });
        }

        // Reading a folder's list marks the copy as incomplete.
        await AskAsync(client => client.EndPushAsync(of.User, of.Id, _end!, stop));
        return (mail, mail with { Folders = copies });
    }

    public Task<string?> FindLostUidlsAsync(CancellationToken stop) =>
        _lostUidls is null ? Task.FromResult<string?>(null) : throw new MoveException(_lostUidls);

    public Task ActivateAsync(MoveRecord move, CancellationToken stop) => stores.ActivateAsync(move, stop);

    public Task<bool> DropAsync(MoveRecord move, CancellationToken stop) => stores.DropCopyAsync(move, stop);

    private static string Sorted(string flags) =>
        flags.Contains(' ', StringComparison.Ordinal) ? ImapSession.FlagsOf(flags.Split(' ')) : flags;

    private static ulong NumberOf(Folder folder) =>
        (BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(folder.Name))) >> 12) + 1;

    private static List<ExportedName> NamesOf(Mailbox mail)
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

    // Returns the UIDs that only the copy has.
    private async Task<uint[]> CopyAsync(ImapSession session, Folder folder, Action<CopyProgress> progress, CancellationToken stop)
    {
        var present = (await ListAsync(folder, stop)).Messages.ToDictionary(message => message.Uid);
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

    private async Task FetchAsync(ImapSession session, Folder folder, Dictionary<uint, Message> wanted, Stream body, CancellationToken stop)
    {
        await session.ExamineAsync(folder, stop);
        var answer = await session.Imap.FetchAsync(
            string.Join(',', wanted.Keys),
            async length =>
            {
                _copied = new(_copied.Messages + 1, _copied.Octets + length);
                await WriteLengthAsync(body, length, stop);
                return body;
            },
            items => wanted.Remove(items.NumberOf("UID"), out var message)
                ? WriteAsync(body, message, ImapSession.DateOf(items), stop) : throw new MoveException("the store sent a message that was not asked for"),
            stop);

        // RFC 5530 3: the user has expunged one of the messages meanwhile. Any other failure means a message that cannot be read.
        if (!answer.Code.StartsWith("EXPUNGEISSUED", StringComparison.OrdinalIgnoreCase))
        {
            ImapClient.Require(answer, $"{folder.Path}, from UID {wanted.Keys.DefaultIfEmpty().Min()}");
        }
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
            throw fault;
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
