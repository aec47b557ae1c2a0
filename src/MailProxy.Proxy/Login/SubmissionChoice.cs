namespace MailProxy.Proxy.Login;

internal static class SubmissionChoice
{
    /// <summary>
    /// True if this node itself takes the messages of a submission session. That is the case if <c>Submission:Mode</c> is <c>relay</c>, or if the user's store
    /// has no submission service.
    /// </summary>
    /// <param name="needsStore">True if the password is left to the store. Such a login must wait for a route.</param>
    /// <param name="route">The route by which this was decided, if there is one.</param>
    public static bool IsForRelay(DirectoryUser user, LoginServices services, bool needsStore, out RouteDecision? route)
    {
        route = services.Routing.Route(user, MailProtocol.Submission).Value;
        if (services.Settings.Submission.Mode == SubmissionMode.Relay)
        {
            return true;
        }

        return route is { Store: { } store } ? !store.Ports.ContainsKey(StoreService.Submission) : !needsStore;
    }
}
