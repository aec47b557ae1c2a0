namespace MailProxy.Store.Engine.Maildir;

/// <summary>
/// Keeps the users' Maildirs up to date, about a second behind the store. A database batch that changes a user's mail also adds a row for the user to the table
/// <c>unwritten</c>. That row is deleted only when the Maildir is durable. After a crash, the next start therefore knows which Maildirs to repair.
/// </summary>
internal sealed class MaildirWriter : ICommitWatcher, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly StoreParts _parts;
    private readonly Worker _worker;

    // The users whose Maildirs must be updated. The value is true if the Maildir may be damaged.
    private readonly Dictionary<string, bool> _due = new(StringComparer.Ordinal);
    private bool _isComplete;

    public MaildirWriter(StoreParts parts)
    {
        _parts = parts;
        _isComplete = parts.Database.GetNumber(StoreKeys.HasMaildirs) is not null;
        parts.Database.Scan(_isComplete ? StoreTable.Unwritten : StoreTable.Mailboxes, [], (key, _) =>
        {
            _due[_isComplete ? Encoding.UTF8.GetString(key) : StoreKeys.UserOf(key)] = true;
            return true;
        });
        parts.Committer.Watch(this);
        _worker = new("store maildirs", "Writing Maildirs", Run, Interval, parts.Logger, parts.Time);
    }

    /// <summary>Completes when all changes made before this call have been written to the Maildirs.</summary>
    public Task RunAsync() => _worker.RunAsync();

    public void Writing(CommitGroup group, ReadOnlyMemory<byte> rows)
    {
        foreach (var user in group.MustBeDurable ? group.Users : [])
        {
            group.SetLocalRow(StoreTable.Unwritten, Encoding.UTF8.GetBytes(user), []);
        }
    }

    public void Written(CommitGroup group, bool isWritten)
    {
        lock (_due)
        {
            foreach (var user in group.Users)
            {
                _due.TryAdd(user, false);
            }
        }
    }

    /// <summary>Writes the last changes, so that another program can use the Maildirs after the store has stopped.</summary>
    public void Dispose()
    {
        _worker.Finish();
        _worker.Dispose();
    }

    private void Run(CancellationToken stop)
    {
        List<KeyValuePair<string, bool>> users;
        lock (_due)
        {
            users = [.. _due];
            _due.Clear();
        }

        if (users.Count == 0 && _isComplete)
        {
            return;
        }

        Exception? failure;
        try
        {
            // These users were queued by commit groups that may not have finished yet. An empty commit waits for those groups, so that the next line sees their
            // changes.
            _parts.Committer.Commit(_ => { });
            failure = Write(users);
        }
        catch
        {
            lock (_due)
            {
                users.ForEach(user => _due[user.Key] = true);
            }

            throw;
        }

        if (failure is not null)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    // Updates the users' Maildirs. A Maildir that cannot be written is retried later, and does not block the others. Returns the first error, or null.
    private Exception? Write(List<KeyValuePair<string, bool>> users)
    {
        List<(string User, Exception Error)> failed = [];
        foreach ((var user, var isSuspect) in users.Where(user => !StagedCopy.IsStagedUser(user.Key)))
        {
            try
            {
                Write(user, isSuspect);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                failed.Add((user, error));
            }
        }

        lock (_due)
        {
            failed.ForEach(one => _due[one.User] = true);
        }

        _parts.Folders.Files.SyncFileSystem(_parts.Folders.Messages);
        _parts.Committer.Commit(group =>
        {
            lock (_due)
            {
                // The users' rows in the table "unwritten" are deleted. If the same commit group changes a user's mail again, it adds the row back afterwards.
                users.FindAll(user => !_due.ContainsKey(user.Key))
                    .ForEach(user => group.SetLocalRow(StoreTable.Unwritten, Encoding.UTF8.GetBytes(user.Key), null));
            }

            failed.ForEach(one => group.SetLocalRow(StoreTable.Unwritten, Encoding.UTF8.GetBytes(one.User), []));
            group.SetLocalRow(StoreTable.Default, StoreKeys.HasMaildirs, new byte[sizeof(ulong)]);
        });
        _isComplete = true;
        return failed.Count > 0 ? failed[0].Error : null;
    }

    private void Write(string user, bool isSuspect)
    {
        if (!_parts.Users.Read(user, state => new UserMaildir(_parts, state, isSuspect).TryUpdate()))
        {
            _parts.Logger.LogWarning(
                "Another program made the Maildir of {User} in {Folder}, so the store leaves it alone. Move it away, then run mailproxy store import",
                user, _parts.Folders.Maildirs);
        }
    }
}
