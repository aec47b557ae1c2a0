namespace MailProxy.Proxy.Relay;

/// <summary>The users to whom a message is being delivered right now. A move of such a user waits until the delivery has ended.</summary>
internal sealed class UsersInDelivery(RelayServices services, ReactorTurns turns)
{
    private readonly List<UserClaim> _claims = [];

    public bool IsEmpty => _claims.Count == 0;

    /// <summary>Adds the recipients' users. Returns the first user who has moved or was put on hold since RCPT, or null if there is none.</summary>
    public async ValueTask<(DirectoryUser User, RouteDecision Route)?> BeginAsync(List<Recipient> recipients)
    {
        (DirectoryUser, RouteDecision)? moved = null;
        foreach (var (user, route) in recipients.SelectMany(static recipient => recipient.Users))
        {
            if (!services.Claims.Take(user.Name, services.Routing.HomeOf(user, MailProtocol.Lmtp), route, out var claim))
            {
                moved ??= (user, route);
            }

            _claims.Add(claim);
            await turns.CountAsync();
        }

        return moved;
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
        foreach (var claim in _claims)
        {
            if (isAnswered)
            {
                services.Claims.End(claim);
            }
            else
            {
                services.Claims.EndLater(claim, services.Time);
            }
        }

        _claims.Clear();
    }
}
