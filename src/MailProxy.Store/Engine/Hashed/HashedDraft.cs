namespace MailProxy.Store.Engine.Hashed;

/// <summary>
/// A message that is being received and will be stored as a file. A small message needs no temporary file. Its file is created directly at the path of its
/// first hard link.
/// </summary>
internal sealed class HashedDraft(StoreFolders folders, LinkNumbers numbers, IMessageAnalyzer analyzer, long maxOctets) :
    MessageDraft(folders, analyzer, maxOctets, SmallOctets)
{
    private ulong? _link;
    private bool _isLinkTaken;

    /// <summary>The path of the message's file, or null if the message is only in memory.</summary>
    public string? Path => _link is { } link ? Folders.LinkPath(link) : Spilled?.Path;

    /// <summary>True if the message's file is synced. Otherwise, the database must store the content until the file is synced.</summary>
    public bool IsDurable { get; private set; }

    public override ulong? ReservedLink => _isLinkTaken ? null : _link;

    public override bool WaitsForDisk(int octets) => _link is null ? base.WaitsForDisk(octets) : !_isLinkTaken;

    /// <summary>Writes the file of a small message without syncing it.</summary>
    /// <exception cref="StoreFaultException">The file could not be written.</exception>
    public void WriteUnsynced(ulong link) => Attempt("writing a message", () => WriteFile(link).Dispose());

    /// <summary>
    /// Syncs the message's file. If one call fails, all later calls fail as well. A second fsync could not be trusted, because the kernel marks the unwritten
    /// pages as clean when an fsync fails.
    /// </summary>
    /// <exception cref="StoreFaultException">The content is not durable.</exception>
    public void MakeDurable() => Attempt("making a message durable", () =>
    {
        if (IsDurable)
        {
            return;
        }

        if (Spilled is { } spilled)
        {
            Folders.Files.Sync(spilled.File);
        }
        else if (_link is not null)
        {
            Folders.Files.Sync(Path!);
        }
        else
        {
            using var file = WriteFile(numbers.Open());
            Folders.Files.Sync(file);
        }

        IsDurable = true;
    });

    /// <summary>
    /// Returns true if the message's file was created at the path of the given link. The caller then owns the file, and the draft does not delete it.
    /// </summary>
    public bool TryTakeLink(ulong link)
    {
        var isTaken = ReservedLink == link;
        _isLinkTaken |= isTaken;
        return isTaken;
    }

    protected override void RemoveFiles()
    {
        base.RemoveFiles();
        if (ReservedLink is { } link)
        {
            Folders.Files.Remove(Path!);
            numbers.Close(link);
        }
    }

    private SafeFileHandle WriteFile(ulong link)
    {
        _link = link;
        var (file, _) = Folders.CreateLink(link);
        try
        {
            Folders.Files.Write(file, Content, 0);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private void Attempt(string doing, Action work)
    {
        MustBeComplete();
        try
        {
            work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or StoreFaultException)
        {
            throw Fault = StoreFaultException.From(error, doing);
        }
    }
}
