namespace MailProxy.Moves.Stores;

/// <summary>Moves a user between two servers of the same store. Both servers share the mailboxes, so nothing is copied.</summary>
internal class NoMover : IStoreMover
{
    public virtual Task CheckAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public virtual Task CopyAsync(MoveRecord move, bool isLast, Action<CopyProgress> progress, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task HoldSourceAsync(MoveRecord move, TimeSpan lease, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ReleaseSourceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task FenceSourceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task UnfenceAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ActivateAsync(MoveRecord move, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<bool> DropCopyAsync(MoveRecord move, CancellationToken cancellationToken) => Task.FromResult(true);
}
