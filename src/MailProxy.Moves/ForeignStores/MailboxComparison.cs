namespace MailProxy.Moves.ForeignStores;

/// <summary>Compares a user's mail at the old store with its copy at the new one.</summary>
internal static class MailboxComparison
{
    /// <summary>Returns the first difference as a sentence without a full stop, or null.</summary>
    /// <param name="withSizes">False if the stores may count sizes differently. RFC822.SIZE is wrong at some servers.</param>
    public static string? Compare(Mailbox source, Mailbox copy, bool withSizes)
    {
        var copies = new HashSet<string>();
        foreach (var folder in source.Folders)
        {
            var other = FolderPlan.CopyOf(folder, copy);
            if (other is not null && !copies.Add(other.Name))
            {
                return $"two folders have become one, {PrintableText.Of(other.Path)}";
            }

            // A folder that never had mail has nothing that a mail program could fetch again. Dovecot makes and drops such parents of folders by itself.
            var isUnused = folder.UidNext <= 1 && (other is not null || source.Folders.Any(one => one.Path.StartsWith($"{folder.Path}/", StringComparison.Ordinal)));
            if ((isUnused && other is not { Messages.Count: > 0 } ? null : Compare(folder, other, withSizes)) is { } difference)
            {
                return $"{PrintableText.Of(folder.Path)}: {difference}";
            }
        }

        return copy.Folders.FirstOrDefault(folder => folder.Messages.Count > 0 && !copies.Contains(folder.Name)) is { } extra
            ? $"only the new store has {PrintableText.Of(extra.Path)}" : null;
    }

    public static string OfContent(Mail mail) => $"{PrintableText.Of(mail.Folder.Path)}: UID {mail.Uid} has another content. "
        + "The old store's UIDs shift, or a store changes messages";

    private static string? Compare(Folder folder, Folder? copy, bool withSizes)
    {
        if (copy is null || copy.UidValidity != folder.UidValidity)
        {
            return copy is null ? "the new store lacks this folder" : $"UIDVALIDITY is {copy.UidValidity} instead of {folder.UidValidity}";
        }

        // An old copy may still have a message that is damaged at the old store.
        if (folder.Skipped.Count > 0)
        {
            copy = copy with { Messages = [.. copy.Messages.Where(message => !folder.Skipped.Contains(message.Uid))] };
        }

        foreach (var (message, other) in folder.Messages.Zip(copy.Messages))
        {
            var difference = message.Uid < other.Uid ? $"the new store lacks UID {message.Uid}"
                : message.Uid > other.Uid ? $"only the new store has UID {other.Uid}"
                : !message.Flags.Equals(other.Flags, StringComparison.OrdinalIgnoreCase)
                ? PrintableText.Of($"UID {message.Uid} has the flags ({other.Flags}) instead of ({message.Flags})")
                : withSizes && message.Size != other.Size ? $"UID {message.Uid} has {other.Size} bytes instead of {message.Size}"
                : null;
            if (difference is not null)
            {
                return difference;
            }
        }

        return folder.Messages.Count != copy.Messages.Count ? $"the new store has {copy.Messages.Count} messages instead of {folder.Messages.Count}"
            : copy.UidNext < folder.UidNext ? $"UIDNEXT is {copy.UidNext} instead of {folder.UidNext}"
            : copy.HighestModSeq < folder.HighestModSeq ? $"HIGHESTMODSEQ is {copy.HighestModSeq} instead of {folder.HighestModSeq}"
            : null;
    }
}
