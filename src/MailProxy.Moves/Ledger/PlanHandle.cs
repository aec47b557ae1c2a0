namespace MailProxy.Moves.Ledger;

/// <summary>The lock that lets only one command at a time carry out a plan. Disposing this object releases the lock, but keeps the plan.</summary>
internal sealed class PlanHandle(PlanRecord plan, LockedKey locked) : IAsyncDisposable
{
    public PlanRecord Plan => plan;

    /// <summary>Cancelled when this command loses its lock. Another command may then carry out the plan.</summary>
    public CancellationToken Lost => locked.Lost;

    /// <summary>Deletes the plan if this command still has the lock.</summary>
    public Task ForgetAsync(CancellationToken stop) => locked.DeleteAsync(stop);

    public ValueTask DisposeAsync() => locked.DisposeAsync();
}
