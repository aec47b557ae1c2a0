using MailProxy.Store.Engine.Hashed;

namespace MailProxy.Store.Engine.Maildir;

/// <summary>The engine <c>maildir</c>: the files of the engine <c>hashed</c>, and a Maildir of hard links for each user.</summary>
internal sealed class MaildirStorage(DataFolder folder) : LocalStorage(folder)
{
    public override EngineKind Kind => EngineKind.Maildir;

    public override IMessageContents OpenContents() => new HashedContents(Folder);

    public override IDisposable? StartWorker(StoreParts parts) => Folder.IsCopy ? null : new MaildirWriter(parts);

    // The Maildir has a hard link to the damaged file.
    public override bool DropCopy(string user, string mailbox, MessageEntry message, uint uidValidity)
    {
        UserMaildir.Unlink(Folder.Folders, user, mailbox, message, uidValidity);
        return true;
    }
}
