using MailProxy.Transport.Splice;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Benchmarks.Pump;

/// <summary>Lets callers await the end of a splice (two joined connections). Awaiting costs memory, so use this class only where splices are few.</summary>
internal static class SpliceAwaiting
{
    /// <summary>
    /// Joins two connections, and returns when the splice has ended. If a peer breaks its connection, the result says so, and there is no exception. Cancelling
    /// the token calls <see cref="ISplice.Stop"/>.
    /// </summary>
    public static async Task<SpliceResult> SpliceAsync(
        this ISpliceFeature feature, ConnectionContext store, SpliceSettings settings, CancellationToken cancellationToken)
    {
        var owner = new AwaitingOwner();
        var splice = feature.Start(store, settings, owner);
        await using var registration = cancellationToken.UnsafeRegister(static splice => ((ISplice)splice!).Stop(), splice);
        return await owner.Ending;
    }
}

internal sealed class AwaitingOwner : ISpliceOwner
{
    private readonly TaskCompletionSource<SpliceResult> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<SpliceResult> Ending => _ended.Task;

    public void Ended(SpliceResult result) => _ended.SetResult(result);
}
