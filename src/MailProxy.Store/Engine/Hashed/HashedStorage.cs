namespace MailProxy.Store.Engine.Hashed;

/// <summary>The engine <c>hashed</c>: a file for each message.</summary>
internal sealed class HashedStorage(DataFolder folder) : LocalStorage(folder)
{
    public override EngineKind Kind => EngineKind.Hashed;

    public override bool MayListDeliveries => false;

    public override IMessageContents OpenContents() => new HashedContents(Folder);
}
