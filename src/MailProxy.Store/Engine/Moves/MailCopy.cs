namespace MailProxy.Store.Engine.Moves;

/// <summary>The list of an old or a staged copy, or of a part of one.</summary>
internal sealed record MailCopy(IReadOnlyList<CopyFolder> Folders, UserScripts Scripts)
{
    public IEnumerable<StoredMessage> Messages => Folders.SelectMany(folder => folder.Messages);

    public bool IsEmpty => !Messages.Any() && Scripts.Texts.IsEmpty;

    /// <summary>Returns the same folders and scripts, with only some of the messages.</summary>
    public MailCopy Only(Func<CopyFolder, StoredMessage, bool> isWanted) => this with
    {
        Folders = [.. Folders.Select(folder => folder with { Messages = [.. folder.Messages.Where(one => isWanted(folder, one))] })],
    };
}

/// <param name="Id">The mailbox's id in this store.</param>
internal sealed record CopyFolder(
    ulong Id, string Name, SpecialUse SpecialUse, uint UidValidity, uint UidNext, IReadOnlyList<StoredMessage> Messages)
{
    /// <summary>Stands for the name of a staged mailbox until the end of a pass brings it.</summary>
    public const string Unnamed = "Recovered";

    /// <summary>True if the source has shown other mail in its place, or no longer has the folder.</summary>
    public bool IsDisplaced { get; init; }
}
