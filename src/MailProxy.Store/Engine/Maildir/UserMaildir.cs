namespace MailProxy.Store.Engine.Maildir;

/// <summary>
/// Updates a user's Maildir to match the user's mail in the store. Each message in the Maildir is an additional hard link to the message's file.
/// </summary>
/// <param name="isSuspect">True if a crash may have lost parts of the Maildir, so that unchanged mailboxes must be checked too.</param>
internal sealed class UserMaildir(StoreParts parts, UserState user, bool isSuspect)
{
    private static readonly string[] Subfolders = ["cur", "new", "tmp"];

    private readonly DiskFiles _files = parts.Folders.Files;
    private readonly string _root = Path.Combine(parts.Folders.Maildirs, FileNames.OfUser(user.Name));

    /// <summary>Returns false, and changes nothing, if another program has made the Maildir.</summary>
    public bool TryUpdate()
    {
        if (Directory.Exists(Path.Combine(_root, "cur")) && !IsOurs(_root))
        {
            return false;
        }

        var wanted = user.Mailboxes.Where(pair => pair.Value.Mailbox is not null).ToDictionary(pair => Path.Combine(_root, MaildirNames.OfMailbox(pair.Key)));
        foreach ((var folder, (var name, var node)) in wanted.OrderBy(pair => pair.Key.Length))
        {
            Update(folder, name, node);
        }

        foreach (var folder in Directory.Exists(_root) ? [.. _files.ListFolders(_root, ".*"), _root] : Array.Empty<string>())
        {
            if (!wanted.ContainsKey(folder) && IsOurs(folder))
            {
                Remove(folder);
            }
        }

        foreach ((var name, var content) in wanted.Count > 0 ? MaildirHead.FilesFor(user.Subscriptions) : [])
        {
            if (!content.AsSpan().SequenceEqual(_files.ReadAll(Path.Combine(_root, name))))
            {
                _files.Replace(Path.Combine(_root, name), content, durable: false);
            }
        }

        return true;
    }

    /// <summary>Removes a message's file from the Maildir, so that the next update of its mailbox makes the file again.</summary>
    public static void Unlink(StoreFolders folders, string user, string mailbox, MessageEntry message, uint uidValidity)
    {
        var folder = Path.Combine(folders.Maildirs, FileNames.OfUser(user), MaildirNames.OfMailbox(mailbox), "cur");
        Array.ForEach(Directory.Exists(folder) ? Directory.GetFiles(folder, MaildirNames.BaseOf(message, uidValidity) + ":*") : [], folders.Files.Remove);
    }

    private static bool IsOurs(string folder) => File.Exists(Path.Combine(folder, MaildirHead.FileName));

    private void Update(string folder, string name, MailboxNode node)
    {
        var mailbox = node.Mailbox!;
        var headFile = Path.Combine(folder, MaildirHead.FileName);
        var before = MaildirHead.Read(_files.ReadAll(headFile));
        if (!isSuspect && before?.UidValidity == mailbox.UidValidity && before.HighestModSeq == mailbox.Counters.HighestModSeq)
        {
            return;
        }

        if (before is null)
        {
            _files.MakeFolder(folder);
            _files.Replace(headFile, [], durable: false);
            Array.ForEach(Subfolders, subfolder => _files.MakeFolder(Path.Combine(folder, subfolder)));
        }

        parts.Loaded.Load(mailbox);
        try
        {
            var snapshot = mailbox.Snapshot;
            var head = MaildirHead.Of(
                user.Name, name, node.SpecialUse, snapshot with { UidNext = Math.Max(snapshot.UidNext, mailbox.Counters.UidFloor) },
                before?.UidValidity == mailbox.UidValidity ? before.Keywords : []);
            UpdateMessages(Path.Combine(folder, "cur"), mailbox, snapshot, head);
            foreach ((var file, var content) in head.FilesFor(snapshot.Messages))
            {
                _files.Replace(Path.Combine(folder, file), content, durable: false);
            }

            _files.Replace(headFile, head.Write(), durable: false);
        }
        finally
        {
            parts.Loaded.Release(mailbox);
        }
    }

    private void UpdateMessages(string folder, MailboxState mailbox, MailboxSnapshot snapshot, MaildirHead head)
    {
        _files.MakeFolder(folder);
        var present = _files.List(folder).Where(MaildirNames.IsOurs).DistinctBy(MaildirNames.BaseOf).ToDictionary(MaildirNames.BaseOf, StringComparer.Ordinal);
        foreach (var message in snapshot.Messages)
        {
            var name = MaildirNames.OfMessage(message, head.UidValidity, head.Keywords);
            if (!present.Remove(MaildirNames.BaseOf(name), out var old))
            {
                Link(mailbox, message, Path.Combine(folder, name));
            }
            else if (old != name)
            {
                _files.Rename(Path.Combine(folder, old), Path.Combine(folder, name));
            }
        }

        foreach (var gone in present.Values)
        {
            _files.Remove(Path.Combine(folder, gone));
        }
    }

    private void Link(MailboxState mailbox, MessageEntry message, string path)
    {
        if (mailbox.Find(message.Uid, parts.Database) is not { } stored)
        {
            return;
        }

        try
        {
            var source = parts.Folders.LinkPath(stored.Link);
            try
            {
                _files.Link(source, path);
            }
            catch (IOException error) when (error.HResult == NativeFiles.TooManyLinks)
            {
                _files.Replace(path, _files.ReadAll(source), durable: true);
            }

            // Dovecot and Courier take the internal date from the file's modification time.
            File.SetLastWriteTimeUtc(path, message.InternalDate.UtcDateTime);
        }
        catch (IOException) when (mailbox.Find(message.Uid, parts.Database) is null || !File.Exists(parts.Folders.LinkPath(stored.Link)))
        {
            // The message has just been expunged, or has lost its file. The store names such a message when it is read, and the others must go on.
            return;
        }
    }

    // Removes a mailbox's folder. The folder is kept if another program has put something into it.
    private void Remove(string folder)
    {
        var current = Path.Combine(folder, "cur");
        foreach (var file in Directory.Exists(current) ? _files.List(current).Where(MaildirNames.IsOurs) : [])
        {
            _files.Remove(Path.Combine(current, file));
        }

        if (Directory.GetDirectories(folder).All(below => Subfolders.Contains(Path.GetFileName(below)) && !Directory.EnumerateFileSystemEntries(below).Any()))
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
