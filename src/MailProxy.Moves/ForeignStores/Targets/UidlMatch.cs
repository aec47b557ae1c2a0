using System.Security.Cryptography;

namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Finds the POP3 id of each message in the INBOX. No protocol tells which id belongs to which UID.</summary>
internal sealed class UidlMatch(Account source)
{
    // Servers add and hide other fields, such as Status, differently for POP3 and IMAP.
    private static readonly string[] Fields = ["Received", "Date", "From", "To", "Subject", "Message-ID"];

    private readonly Dictionary<string, uint> _known = [];
    private uint _validity;

    /// <summary>The messages of the INBOX that POP3 did not show at the last reading.</summary>
    public int Hidden { get; private set; }

    public static string OfHiddenMail(int count, string from, string to) =>
        $"POP3 at {to} would show {count} messages that {from} hides, as Dovecot does with pop3_deleted_flag";

    /// <summary>Returns the formula that all ids follow, or null.</summary>
    public static string? FormatOf(Folder inbox, IReadOnlyList<string> uidls) => KeptUidls.Formats.FirstOrDefault(format =>
    {
        // Mail may have arrived since the INBOX was read. The count of UIDs that it can have is the count of the ids.
        var computed = inbox.Messages.Select(message => message.Uid).Concat(uidls.Select((_, later) => inbox.UidNext + (uint)later))
            .Select(uid => KeptUidls.Compute(format, inbox.UidValidity, uid)).ToHashSet();
        return uidls.All(computed.Contains);
    });

    /// <exception cref="MoveException">The ids could not be read.</exception>
    public async Task<KeptUidls?> ReadAsync(Folder inbox, CancellationToken stop)
    {
        Hidden = 0;
        if (inbox.Messages.Count == 0)
        {
            return null;
        }

        if (_validity != inbox.UidValidity)
        {
            _known.Clear();
            _validity = inbox.UidValidity;
        }

        var (uidls, headers) = await source.ByPop3Async(
            async pop3 =>
            {
                var all = await pop3.UidlsAsync(stop);
                var digests = new List<(string Uidl, string Digest)>();
                foreach (var (index, uidl) in FormatOf(inbox, all) is null ? all.Index().Where(one => !_known.ContainsKey(one.Item)) : [])
                {
                    digests.Add((uidl, DigestOf(await pop3.HeaderAsync(index + 1, stop))));
                }

                return (all, digests);
            },
            stop);
        Hidden = Math.Max(0, inbox.Messages.Count - uidls.Count);
        if (FormatOf(inbox, uidls) is { } format)
        {
            return new(inbox.UidValidity, format);
        }

        var open = headers.Count == 0 ? [] : await source.ByImapAsync(session => ReadHeadersAsync(session, inbox, stop), stop);
        foreach (var (uidl, digest) in headers)
        {
            // Messages with the same header are matched in their order.
            if (open.GetValueOrDefault(digest)?.TryDequeue(out var uid) == true)
            {
                _known[uidl] = uid;
            }
        }

        var kept = new KeptUidls(inbox.UidValidity, null, uidls.Distinct().Where(_known.ContainsKey).ToDictionary(uidl => _known[uidl]));
        var lost = Math.Min(uidls.Count - kept.ByUid!.Count, inbox.Messages.Count(message => !kept.ByUid.ContainsKey(message.Uid)));
        if (lost > 0)
        {
            var first = inbox.Messages.First(message => !kept.ByUid.ContainsKey(message.Uid)).Uid;
            throw new MoveException($"{lost} POP3 ids of {source.Node.Id} fit no message, and UID {first} of INBOX has none");
        }

        return kept.IsValid ? kept : throw new MoveException($"{source.Node.Id} has POP3 ids that RFC 1939 does not allow");
    }

    private static string DigestOf(IEnumerable<string> header)
    {
        var (text, isWanted) = (new StringBuilder(), false);
        foreach (var line in header.TakeWhile(line => line.Length > 0))
        {
            isWanted = line[0] is ' ' or '\t' ? isWanted : Fields.Contains(line.Split(':')[0], StringComparer.OrdinalIgnoreCase);
            text.Append(isWanted ? string.Concat(line.Where(letter => letter is > ' ' and <= '~')) : "");
        }

        return Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(text.ToString())), 0, 12);
    }

    private async Task<Dictionary<string, Queue<uint>>> ReadHeadersAsync(ImapSession session, Folder inbox, CancellationToken stop)
    {
        var open = new Dictionary<string, Queue<uint>>();
        await session.ExamineAsync(inbox, stop);
        foreach (var uids in inbox.Messages.Select(message => message.Uid).Except(_known.Values).Chunk(500))
        {
            ImapClient.Require(await session.Imap.RunAsync($"UID FETCH {string.Join(',', uids)} (UID BODY.PEEK[HEADER])", "FETCH", Take, stop), "INBOX");
        }

        return open;

        void Take(ImapData[] data)
        {
            if (data is [var items] && items.ValueOf("BODY[HEADER]") is { } header)
            {
                var digest = DigestOf(header.Split('\n').Select(line => line.TrimEnd('\r')));
                (open[digest] = open.GetValueOrDefault(digest) ?? []).Enqueue(items.NumberOf("UID"));
            }
        }
    }
}
