namespace MailProxy.Store.Engine.Moves;

/// <summary>What the <see cref="DeletionGate"/> needs of a store's disk.</summary>
internal interface ICopyDisk
{
    /// <exception cref="DamagedContentException">The content is damaged. Reading it may throw this exception too.</exception>
    Stream Open(StoredMessage message);

    /// <summary>Returns what is left of a damaged message, which may be nothing.</summary>
    byte[] ReadRemains(StoredMessage message);

    /// <inheritdoc cref="SetAsideFolder.WriteAsync"/>
    Task<SetAsideFile?> SetAsideAsync(string user, string cause, IEnumerable<MailItem> items, CancellationToken stop);
}
