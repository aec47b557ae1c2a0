namespace MailProxy.Routing.Rules;

/// <summary>Waits for a change of a user's route.</summary>
public static class RouteWaiting
{
    /// <summary>Waits while the user is on hold, but not longer than the limit. Returns the user's route, which may still be on hold.</summary>
    public static ValueTask<RouteDecision> WaitWhileHeldAsync(
        this IRouter router, string user, string? directoryHome, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken) =>
        router.Route(user, directoryHome) is { Outcome: not RouteOutcome.Held } decision
            ? ValueTask.FromResult(decision) : WaitForReleaseAsync(router, user, directoryHome, limit, time, cancellationToken);

    /// <summary>
    /// Waits while <paramref name="isToWait"/> is true for the user's route, and then returns the route. Cancelling <paramref name="until"/> ends the wait
    /// early, and the route is still returned.
    /// </summary>
    public static async ValueTask<RouteDecision> WaitWhileAsync(
        this IRouter router, string user, string? directoryHome, Func<RouteDecision, bool> isToWait, CancellationToken until,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            void OnChanged(RouteChange change)
            {
                if (change.Concerns(user))
                {
                    changed.TrySetResult();
                }
            }

            router.Changed += OnChanged;
            try
            {
                // The route is read after subscribing to changes, so that no change in between is missed.
                var decision = router.Route(user, directoryHome);
                if (!isToWait(decision))
                {
                    return decision;
                }

                await changed.Task.WaitAsync(until);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return router.Route(user, directoryHome);
            }
            finally
            {
                router.Changed -= OnChanged;
            }
        }
    }

    private static async ValueTask<RouteDecision> WaitForReleaseAsync(
        IRouter router, string user, string? directoryHome, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        using var patience = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        return await router.WaitWhileAsync(user, directoryHome, static now => now.Outcome == RouteOutcome.Held, either.Token, cancellationToken);
    }
}
