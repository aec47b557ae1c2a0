namespace MailProxy.Store.Engine.Repeats;

/// <summary>
/// Recognises an APPEND that a client repeats because it heard NO, although the messages were stored. That happens only with the engine <c>database</c>, when
/// the synchronous standby is behind. The APPEND is recorded like a delivery, with its first UID in place of the proxy's id.
/// </summary>
internal sealed class RepeatedAppend(string user, MailboxState mailbox, byte[] digest, int count)
{
    private const string Prefix = "uid ";

    /// <summary>Reads the messages. Returns null if the store does not record APPENDs.</summary>
    /// <exception cref="StoreFaultException">A message cannot be read.</exception>
    public static RepeatedAppend? Of(StoreParts parts, string user, MailboxState mailbox, List<MessageDraft> drafts, List<MessageEntry> entries)
    {
        if (!parts.Engine.RecordsAppends || !parts.Deliveries.IsOn)
        {
            return null;
        }

        // The date is left out, because it is the current time unless the client names one.
        var request = new StringBuilder().Append(CultureInfo.InvariantCulture, $"APPEND {mailbox.Id} {mailbox.UidValidity}");
        try
        {
            foreach (var (draft, entry) in drafts.Zip(entries))
            {
                using var content = draft.OpenContent();
                request.Append(CultureInfo.InvariantCulture, $"\n{Convert.ToHexString(SHA256.HashData(content))} {(int)entry.Flags} ")
                    .AppendJoin(' ', entry.Keywords);
            }
        }
        catch (IOException error)
        {
            throw StoreFaultException.From(error, "reading a message");
        }

        return new(user, mailbox, SHA256.HashData(Encoding.UTF8.GetBytes(request.ToString())), drafts.Count);
    }

    /// <summary>Returns the UIDs that the refused APPEND gave to these messages. Returns null if there was none, or if a message has been expunged.</summary>
    public List<uint>? FindEarlier(CommitGroup group)
    {
        if (!group.Deliveries.IsAwaited(user, digest) || group.Deliveries.Find(user, digest) is not { } earlier
            || !earlier.Attempt.StartsWith(Prefix, StringComparison.Ordinal)
            || !uint.TryParse(earlier.Attempt.AsSpan(Prefix.Length), CultureInfo.InvariantCulture, out var first))
        {
            return null;
        }

        mailbox.MustExist();
        List<uint> uids = [.. Enumerable.Range(0, count).Select(index => first + (uint)index)];
        return uids.TrueForAll(uid => mailbox.FindPending(uid, group.Database) is not null) ? Record(group, uids) : null;
    }

    /// <summary>Records the APPEND, and returns its UIDs.</summary>
    public List<uint> Record(CommitGroup group, List<uint> uids)
    {
        group.Deliveries.Add(user, new DeliveryId(digest, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{uids[0]}")));
        return uids;
    }
}
