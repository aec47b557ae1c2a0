using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>
/// Reads the digests of one account's messages, and remembers them for one move or purge. A digest is used again while the
/// message has the same UID, size and GUID. Without a GUID the date must be the same, and the newest messages are read again:
/// if UIDs shift, or a disk is put back, those change too.
/// </summary>
internal sealed class ContentReader
{
    private const int BatchMessages = 256;

    // A batch whose contents are wanted is in memory as a whole.
    private const long BatchBytes = 4 * 1024 * 1024;

    // Of each folder. This much is read again while the user is on hold, but at least one message.
    private const long SampleOctets = 128 * 1024;

    // Dovecot corrects a wrong size in a file's name when it first fails at it.
    private const int MostHangUps = 2;

    private readonly Dictionary<(string Folder, uint Validity), Dictionary<Message, UInt128>> _folders = [];

    // Dovecot closes the connection at a message that it cannot read. Each message of such a request is then read alone.
    private readonly Dictionary<(string Folder, Message Message), int> _hangUps = [];
    private readonly HashSet<UInt128> _own = [Probes.MessageDigest];

    /// <summary>Gets the number of messages that have been read so far.</summary>
    public Action<long>? Progress { get; set; }

    public long Count { get; private set; }

    /// <summary>How often the store has closed the connection at a message. After each time, a new session gets further.</summary>
    public int HangUps { get; private set; }

    public void Remember(Mail mail) => KnownOf(mail.Folder)[IdentityOf(mail)] = mail.Digest;

    /// <summary>True for the digest of a probe or of an old copy's record. With lazy_expunge, these turn up in another folder.</summary>
    public bool IsOwn(UInt128 digest) => _own.Contains(digest);

    public void NoteOwn(UInt128 digest) => _own.Add(digest);

    /// <summary>Gives the messages with a GUID the digests that are known, so that their folders need not be opened.</summary>
    public void Recall(IEnumerable<Mail> messages)
    {
        foreach (var mail in messages.Where(mail => mail.IsUnread && mail.Message.Guid != 0))
        {
            mail.Digest = KnownOf(mail.Folder).GetValueOrDefault(IdentityOf(mail));
        }
    }

    /// <summary>
    /// Returns the commands with which <see cref="DigestAsync"/> will begin. A first read is never among them, because a store may
    /// hang up at it.
    /// </summary>
    /// <param name="messages">Of one folder, sorted by UID. Not empty.</param>
    public FolderVisit VisitFor(IReadOnlyList<Mail> messages)
    {
        var known = KnownOf(messages[0].Folder);
        var examine = ImapClient.Examine(messages[0].Folder.Name);
        var sample = SampleOf(messages, known);
        if (sample.Count is 0 or > BatchMessages || _hangUps.Count > 0)
        {
            return new([examine], MayNeedMore: true);
        }

        return new([examine, ImapClient.FetchContents(UidsOf(sample))], MayNeedMore: messages.Any(mail => !known.ContainsKey(IdentityOf(mail))));
    }

    /// <param name="messages">Of the open folder, sorted by UID.</param>
    public async Task DigestAsync(ImapSession session, IReadOnlyList<Mail> messages, CancellationToken stop)
    {
        if (messages.Count == 0)
        {
            return;
        }

        var known = KnownOf(messages[0].Folder);
        var sample = SampleOf(messages, known);
        var expected = sample.ConvertAll(mail => known[IdentityOf(mail)]);
        await ReadAsync(session, sample, take: null, stop);
        if (!sample.Select(mail => mail.Digest).SequenceEqual(expected))
        {
            known.Clear();
            sample.FindAll(mail => mail.Digest != 0).ForEach(Remember);
        }

        foreach (var mail in messages.Where(mail => mail.Digest == 0))
        {
            mail.Digest = known.GetValueOrDefault(IdentityOf(mail));
        }

        await ReadAsync(session, [.. messages.Where(mail => mail.IsUnread)], take: null, stop);
    }

    /// <summary>Reads messages of the open folder, whatever is known of them.</summary>
    /// <param name="take">Gets the contents of each batch. Null if only the digests are wanted.</param>
    public async Task ReadAsync(ImapSession session, List<Mail> messages, Func<List<FetchedMail>, Task>? take, CancellationToken stop)
    {
        foreach (var batch in Batches(messages, take is null ? long.MaxValue : BatchBytes))
        {
            var isSuspect = _hangUps.Count > 0 && batch.Exists(mail => _hangUps.ContainsKey(KeyOf(mail)));
            if (isSuspect || !await TryReadAsync(session, batch, take, stop))
            {
                foreach (var mail in batch)
                {
                    var isHopeless = _hangUps.GetValueOrDefault(KeyOf(mail)) >= MostHangUps;
                    mail.IsUnreadable = isHopeless || !await TryReadAsync(session, [mail], take, stop) || mail.Digest == 0;
                }
            }

            Count += batch.Count;
            Progress?.Invoke(Count);
        }
    }

    private static Message IdentityOf(Mail mail) => mail.Message with { Flags = "", ModSeq = 0 };

    private static (string, Message) KeyOf(Mail mail) => (mail.Folder.Name, IdentityOf(mail));

    private static string UidsOf(List<Mail> messages) => string.Join(',', messages.Select(mail => mail.Uid));

    private static List<Mail> SampleOf(IEnumerable<Mail> messages, Dictionary<Message, UInt128> known) =>
        NewestOf(messages.Where(mail => mail.Message.Guid == 0 && known.ContainsKey(IdentityOf(mail))));

    private static List<Mail> NewestOf(IEnumerable<Mail> messages)
    {
        var newest = new List<Mail>();
        var octets = 0L;
        foreach (var mail in messages.Reverse())
        {
            octets += mail.Message.Size;
            if (octets > SampleOctets && newest.Count > 0)
            {
                break;
            }

            newest.Add(mail);
        }

        newest.Reverse();
        return newest;
    }

    private static IEnumerable<List<Mail>> Batches(List<Mail> messages, long mostBytes)
    {
        List<Mail> batch = [];
        var bytes = 0L;
        foreach (var mail in messages)
        {
            batch.Add(mail);
            bytes += mail.Message.Size;
            if (batch.Count == BatchMessages || bytes >= mostBytes)
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    // Returns false if the store reports an error. It may have sent a part of a message then, so nothing of that answer counts.
    private async Task<bool> TryReadAsync(ImapSession session, List<Mail> batch, Func<List<FetchedMail>, Task>? take, CancellationToken stop)
    {
        using var digest = new MailDigest();
        await using var sink = new DigestStream(digest, Stream.Null);
        var read = new Dictionary<uint, (UInt128 Digest, int Length, byte[] Content, ImapData Items)>();
        var length = 0;
        byte[] content = [];
        ImapResponse answer;
        try
        {
            answer = await session.Imap.FetchAsync(UidsOf(batch), Open, Take, stop);
        }
        catch (MoveException exception)
        {
            throw NoteFailure(batch, batch.Find(mail => !read.ContainsKey(mail.Uid)) ?? batch[^1], exception);
        }

        if (answer.Status != "OK" && !ImapClient.TellsOfExpunge(answer))
        {
            return false;
        }

        List<FetchedMail> fetched = [];
        foreach (var mail in batch)
        {
            // Some servers hand out an empty message for one whose file is gone.
            mail.IsUnreadable = !read.TryGetValue(mail.Uid, out var one) || (one.Length == 0 && mail.Message.Size > 0);
            if (!mail.IsUnreadable)
            {
                mail.Digest = one.Digest;
                Remember(mail);
                fetched.Add(new(mail, one.Content, ImapSession.TryDateOf(one.Items) ?? DateTimeOffset.UnixEpoch));
            }
        }

        if (take is not null)
        {
            await take(fetched);
        }

        return true;

        Task<Stream> Open(int next)
        {
            length = next;
            if (take is null)
            {
                return Task.FromResult(sink.Begin(Stream.Null));
            }

            content = new byte[next];
            return Task.FromResult(sink.Begin(new MemoryStream(content)));
        }

        async Task Take(ImapData items)
        {
            var sum = digest.End();
            var uid = items.NumberOf("UID");
            if (!await session.IsCutOffAsync(batch[0].Folder, uid, batch.Find(mail => mail.Uid == uid)?.Message.FileSize ?? 0, sink))
            {
                read[uid] = (sum, length, content, items);
            }

            if (OldCopy.IsRecord(sink.Head))
            {
                NoteOwn(sum);
            }
        }
    }

    private MoveException NoteFailure(List<Mail> batch, Mail next, MoveException exception)
    {
        // A store that is silent has no damaged message.
        if (exception.InnerException is not OperationCanceledException)
        {
            HangUps++;
            batch.ForEach(mail => _hangUps.TryAdd(KeyOf(mail), 0));
            if (batch.Count == 1)
            {
                _hangUps[KeyOf(next)]++;
            }
        }

        return new($"at UID {next.Uid} of {PrintableText.Of(next.Folder.Path)}, {exception.Message}", exception);
    }

    private Dictionary<Message, UInt128> KnownOf(Folder folder)
    {
        var key = (folder.Name, folder.UidValidity);
        if (!_folders.TryGetValue(key, out var known))
        {
            known = [];
            _folders[key] = known;
        }

        return known;
    }
}

/// <summary>A message with its content.</summary>
internal sealed record FetchedMail(Mail Mail, byte[] Content, DateTimeOffset Date);
