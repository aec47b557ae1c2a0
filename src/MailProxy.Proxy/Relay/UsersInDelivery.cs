namespace MailProxy.Proxy.Relay;

/// <summary>The users to whom a message is being delivered right now. A move of such a user waits until the delivery has ended.</summary>
internal sealed class UsersInDelivery(RelayServices services)
{
    private readonly List<(string User, PlaceUse Use)> _users = [];

    /// <summary>Adds the recipients' users. Returns the first user who has moved or was put on hold since RCPT, or null if there is none.</summary>
    public (DirectoryUser User, RouteDecision Route)? Begin(List<Recipient> recipients)
    {
        // All users are added before any route is checked. A move that begins in between is then either seen here, or waits.
        var users = recipients.SelectMany(static recipient => recipient.Users);
        foreach (var (user, route) in users)
        {
            services.Activity.Begin(user.Name, route.Store);
            _users.Add((user.Name, route.BeginUse()));
        }

        foreach (var (user, route) in users)
        {
            if (services.Routing.HasMoved(user.Name, services.Routing.HomeOf(user, MailProtocol.Lmtp), route))
            {
                return (user, route);
            }
        }

        return null;
    }

    /// <summary>Returns a user whose server was given up during the message, and whom another server serves by now. Null if there is none.</summary>
    public DirectoryUser? FindServedElsewhere(List<Recipient> recipients)
    {
        foreach (var recipient in recipients)
        {
            foreach (var (user, route) in recipient.Users)
            {
                if (route.Store!.Health.HasPlaces && services.Routing.IsServedElsewhere(user.Name, services.Routing.HomeOf(user, MailProtocol.Lmtp), route))
                {
                    return user;
                }
            }
        }

        return null;
    }

    /// <param name="isAnswered">
    /// False if a server has not answered. That server may still be delivering the message, so its users stay on it for a while.
    /// </param>
    public void End(bool isAnswered)
    {
        foreach (var (_, use) in _users)
        {
            if (isAnswered)
            {
                use.End();
            }
            else
            {
                use.EndLater(services.Time);
            }
        }

        foreach (var (user, _) in _users)
        {
            services.Activity.End(user);
        }

        _users.Clear();
    }
}
