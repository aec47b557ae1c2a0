using MailProxy.Store.Engine.Postgres;

namespace MailProxy.Store.Engine;

/// <summary>All that differs between the engines of an open store: the database, the contents and the background work. Each engine has one subclass.</summary>
internal abstract class EngineStorage(DataFolder folder) : IDisposable
{
    public abstract EngineKind Kind { get; }

    /// <summary>Where the mail is, for messages to the operator.</summary>
    public virtual string Location => Folder.Folders.Data;

    /// <summary>True if the table <c>checksums</c> is in use.</summary>
    public virtual bool HasChecksumRows => true;

    /// <summary>True if the rows of recent deliveries may be kept as lists.</summary>
    public virtual bool MayListDeliveries => true;

    /// <summary>True if an APPEND is recorded, so that the store recognizes it when the client repeats it.</summary>
    public virtual bool RecordsAppends => false;

    /// <summary>Null unless a database server copies the changes to a standby.</summary>
    public virtual SynchronousStandby? Standby => null;

    protected DataFolder Folder => folder;

    /// <summary>Opens or creates the database, and recovers from a crash.</summary>
    /// <exception cref="StoreUnusableException">The database cannot be used.</exception>
    public StoreDatabase OpenDatabase()
    {
        var mark = ReachMark.Read(Folder.Folders) is { } found && found.Engine == Kind ? found : null;
        var hasLostEnd = CheckFiles(mark);
        StoreDatabase? database = null;
        try
        {
            database = Connect();
            CheckLayout(database);
            Replay(ref database, mark, ref hasLostEnd);
            if (hasLostEnd || mark is { IsCopied: true })
            {
                // What a crash can lose lies just before this start. A copy can be of any time since its mark.
                var isCopied = mark is { IsCopied: true };
                new Setback(isCopied ? mark!.Time : Folder.Time.GetUtcNow().ToUnixTimeSeconds(), IsKnownOld: isCopied).Write(database);
            }

            return database;
        }
        catch (DatabaseException error)
        {
            database?.Dispose();
            throw Explain(error);
        }
        catch
        {
            database?.Dispose();
            throw;
        }
    }

    public abstract IMessageContents OpenContents();

    /// <summary>Starts the engine's background work, which the caller disposes. Returns null if there is none.</summary>
    public virtual IDisposable? StartWorker(StoreParts parts) => null;

    /// <summary>Notes how far the files reach, so that the next start can tell whether some were lost.</summary>
    public virtual void Mark(bool isClosed)
    {
    }

    /// <summary>Reads the whole database. Returns its damage, or null if it has none that this store can see.</summary>
    public virtual string? FindIndexDamage() => null;

    /// <summary>Removes a second copy of a message whose content was replaced. Returns true if the next change of the mailbox writes that copy again.</summary>
    public virtual bool DropCopy(string user, string mailbox, MessageEntry message, uint uidValidity) => false;

    /// <summary>Closes the contents. Called before the database is closed.</summary>
    public virtual void Dispose()
    {
    }

    /// <summary>Checks the database's files before it is opened. Returns true if its log has a torn end.</summary>
    protected virtual bool CheckFiles(ReachMark? mark) => false;

    protected abstract StoreDatabase Connect();

    protected virtual void CheckLayout(StoreDatabase database) => StoreLayout.Check(database, Kind, Folder.Folders.Data);

    /// <summary>Adds changes that are durable elsewhere than in the database. May replace the database by one that wraps it.</summary>
    protected virtual void Replay(ref StoreDatabase database, ReachMark? mark, ref bool hasLostEnd)
    {
    }

    protected abstract StoreUnusableException Explain(DatabaseException error);
}
