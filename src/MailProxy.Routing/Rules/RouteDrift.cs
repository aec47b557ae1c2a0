namespace MailProxy.Routing.Rules;

/// <summary>Finds out whether a user has moved since a store was chosen.</summary>
public static class RouteDrift
{
    /// <summary>
    /// Returns true if the user's store or server has changed, or if the user is being moved. Returns false if an operator has paused the user's logins, or if
    /// the user's route is gone.
    /// </summary>
    /// <param name="then">
    /// The route that was chosen before. If store A referred the user to store B, this route names B. If <paramref name="now"/> still names A, that does not
    /// count as a move.
    /// </param>
    public static bool HasMoved(RouteDecision now, RouteDecision then)
    {
        now = now.LastKnown ?? now;
        return now.Move is not null || now.IsPlaceMoving || (now.StoreId is not null && now.StoreId != then.StoreId && now.StoreId != then.ReferredBy)
            || IsServedElsewhere(now, then);
    }

    /// <summary>Returns true if another server of the same store already serves the user, because the proxies have given up the user's server.</summary>
    public static bool IsServedElsewhere(RouteDecision now, RouteDecision then)
    {
        now = now.LastKnown ?? now;
        return now is { Outcome: RouteOutcome.Routed, Store: { Server: not null } store } && now.StoreId == then.StoreId && !store.IsSameServer(then.Store);
    }
}
