namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// What must leave a Dovecot's copy, so that <c>doveadm sync -1</c> makes it equal to the live mailbox. That command merges:
/// it keeps what only the copy has, and gives new UIDs to messages whose own the copy has used.
/// </summary>
/// <param name="Folders">They go whole, and are copied again if the live store has them.</param>
/// <param name="Mail">The messages to expunge, including those of <paramref name="Folders"/>.</param>
internal sealed record Conflicts(List<Folder> Folders, List<Mail> Mail)
{
    /// <param name="trustsLogs">True to leave to dsync what the user has deleted or renamed, which the live Dovecot's logs tell it.</param>
    /// <param name="mustGo">Names further folders of the copy that go whole.</param>
    public static Conflicts Find(Review review, bool trustsLogs, Func<Folder, bool>? mustGo = null)
    {
        var copy = review.Copy.Mailbox.WithoutMark();
        List<Folder> folders = [];
        List<Mail> mail = [];

        // An INBOX that never had mail only needs the live one's UIDVALIDITY.
        foreach (var folder in copy.Folders.Where(folder => folder is not { Name: "INBOX", UidNext: <= 1 }))
        {
            var original = OriginalOf(review, folder);
            var goesWhole = original is null
                ? !trustsLogs && !IsServersOwn(folder, copy) && !MustBeRenamed(review, folder)
                : !Continues(review, original, folder);
            if (goesWhole || mustGo?.Invoke(folder) == true)
            {
                folders.Add(folder);
            }
            else if (original is not null && !trustsLogs)
            {
                // The copy may have the last readable form of a message that is damaged at the live store.
                mail.AddRange(review.GoingIn(folder).Where(one => !original.Skipped.Contains(one.Uid)));
            }
        }

        var names = folders.Select(folder => folder.Name).ToHashSet();
        return new(folders, [.. mail, .. review.Copy.Mail.Where(one => names.Contains(one.Folder.Name))]);
    }

    /// <summary>Returns the live folder whose copy this is, or null.</summary>
    public static Folder? OriginalOf(Review review, Folder folder)
    {
        var original = FolderPlan.CopyOf(folder, review.LiveMailbox.WithoutMark());
        var isAnothersCopy = original?.UidValidity == folder.UidValidity && FolderPlan.CopyOf(original, review.Copy.Mailbox)?.Name != folder.Name;
        return isAnothersCopy ? null : original;
    }

    /// <summary>True if each UID that the copy has used stands for the same message at the live store, or for none.</summary>
    public static bool Continues(Review review, Folder original, Folder copy)
    {
        if (copy.UidValidity != original.UidValidity || copy.UidNext > original.UidNext)
        {
            return false;
        }

        var staying = copy.Messages.Select(message => message.Uid).Except(review.GoingIn(copy).Select(mail => mail.Uid)).ToHashSet();
        return review.PresentIn(original).All(mail => mail.Uid >= copy.UidNext || staying.Contains(mail.Uid));
    }

    public static bool LacksNewMail(Review review, Folder copy) =>
        copy.UidNext > 1 && OriginalOf(review, copy) is { Messages: [.., var newest] } && newest.Uid >= copy.UidNext;

    /// <summary>True if a message has come back by way of another server. dsync would take it for a second one.</summary>
    public static bool HasOtherGuids(Review review, Folder copy)
    {
        var guids = OriginalOf(review, copy)?.Messages.Where(message => message.Guid != 0).ToDictionary(message => message.Uid, message => message.Guid);
        return copy.Messages.Any(message => message.Guid != 0 && guids?.GetValueOrDefault(message.Uid, message.Guid) is { } live && live != message.Guid);
    }

    // dsync never makes a folder again that the log names as deleted, and a store with a standby must keep that log.
    private static bool MustBeRenamed(Review review, Folder copy) =>
        StoreKinds.HasStandby(review.Copy.Account.Node) && StoreKinds.HasDsync(review.Live.Node)
        && review.LiveMailbox.Folders.Any(live => live.UidValidity == copy.UidValidity && FolderPlan.CopyOf(live, review.Copy.Mailbox) is null);

    // Dovecot makes the folders of its configuration, and parents, by itself.
    private static bool IsServersOwn(Folder folder, Mailbox copy) => folder.UidNext <= 1
        && (folder.SpecialUse != SpecialUse.None || copy.Folders.Any(other => other.Path.StartsWith($"{folder.Path}/", StringComparison.Ordinal)));
}
