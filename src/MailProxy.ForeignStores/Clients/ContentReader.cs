using MailProxy.Protocols.Imap;

namespace MailProxy.ForeignStores.Clients;

/// <summary>
/// Reads the digests of one account's messages, and remembers them for one move or purge. A digest is used again while the
/// message has the same UID, size and GUID. Without a GUID the date must be the same, and the newest messages are read again:
/// if UIDs shift, or a disk is put back, those change too.
/// </summary>
internal sealed class ContentReader
{
    private const int BatchMessages = 256;

    // Of each folder. This much is read again while the user is on hold, but at least one message.
    private const long SampleOctets = 128 * 1024;

    private readonly Dictionary<(string Folder, uint Validity), Dictionary<Message, UInt128>> _folders = [];

    /// <summary>Gets the number of messages that have been read so far.</summary>
    public Action<long>? Progress { get; set; }

    public long Count { get; private set; }

    public void Remember(Mail mail) => KnownOf(mail.Folder)[IdentityOf(mail)] = mail.Digest;

    /// <param name="messages">Of the open folder, sorted by UID.</param>
    public async Task DigestAsync(ImapSession session, IReadOnlyList<Mail> messages, CancellationToken stop)
    {
        if (messages.Count == 0)
        {
            return;
        }

        var known = KnownOf(messages[0].Folder);
        var sample = NewestOf(messages.Where(mail => mail.Message.Guid == 0 && known.ContainsKey(IdentityOf(mail))));
        await ReadAsync(session, sample, stop);
        if (sample.Exists(mail => mail.Digest != known[IdentityOf(mail)]))
        {
            known.Clear();
        }

        foreach (var mail in messages.Where(mail => mail.Digest == 0))
        {
            mail.Digest = known.GetValueOrDefault(IdentityOf(mail));
        }

        await ReadAsync(session, [.. messages.Where(mail => mail.Digest == 0)], stop);
        foreach (var mail in messages.Where(mail => mail.Digest != 0))
        {
            known[IdentityOf(mail)] = mail.Digest;
        }
    }

    private static Message IdentityOf(Mail mail) => mail.Message with { Flags = "", ModSeq = 0 };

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

    // Returns false if the store reports an error. It may have sent a part of a message then, so nothing of that answer counts.
    private static async Task<bool> TryReadAsync(ImapSession session, Mail[] batch, CancellationToken stop)
    {
        using var digest = new MailDigest();
        await using var sink = new DigestStream(digest, Stream.Null);
        var read = new Dictionary<uint, (UInt128 Digest, int Length)>();
        var length = 0;
        var fetching = session.Imap.FetchAsync(
            string.Join(',', batch.Select(mail => mail.Uid)),
            next =>
            {
                length = next;
                return Task.FromResult<Stream>(sink);
            },
            items =>
            {
                read[items.NumberOf("UID")] = (digest.End(), length);
                return Task.CompletedTask;
            },
            stop);
        ImapResponse answer;
        try
        {
            answer = await fetching;
        }
        catch (MoveException exception)
        {
            // Dovecot closes the connection at a message that it cannot read.
            var next = Array.Find(batch, mail => !read.ContainsKey(mail.Uid)) ?? batch[^1];
            throw new MoveException(
                $"at UID {next.Uid} of {PrintableText.Of(next.Folder.Path)}, {exception.Message}. "
                + "If that message is damaged, repair or expunge it there",
                exception);
        }

        if (answer.Status != "OK" && !ImapClient.TellsOfExpunge(answer))
        {
            return false;
        }

        foreach (var mail in batch)
        {
            // Some servers hand out an empty message for one whose file is gone.
            if (read.TryGetValue(mail.Uid, out var content) && (content.Length > 0 || mail.Message.Size == 0))
            {
                mail.Digest = content.Digest;
            }
        }

        return true;
    }

    private async Task ReadAsync(ImapSession session, List<Mail> messages, CancellationToken stop)
    {
        foreach (var batch in messages.Chunk(BatchMessages))
        {
            if (!await TryReadAsync(session, batch, stop))
            {
                foreach (var mail in batch)
                {
                    mail.IsUnreadable = !await TryReadAsync(session, [mail], stop);
                }
            }

            Count += batch.Length;
            Progress?.Invoke(Count);
        }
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
