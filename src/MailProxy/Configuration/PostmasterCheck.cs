using MailProxy.Directory.Providers.File;

namespace MailProxy.Configuration;

/// <summary>
/// Checks that mail for <c>&lt;Postmaster></c> is accepted, as RFC 5321 4.5.1 demands. The check contacts no server, so it works only if the users are in a
/// file.
/// </summary>
internal static class PostmasterCheck
{
    /// <summary>Returns a text that says what is wrong and what to do. Returns null if nothing is wrong, or if the check is not possible.</summary>
    public static async Task<string?> FindAsync(ProxyConfig config, CancellationToken cancellationToken)
    {
        if (!config.Directory.Provider.Equals("file", StringComparison.OrdinalIgnoreCase)
            || !config.Listeners.Exists(listener => listener.Protocol is MailProtocol.Mx or MailProtocol.Lmtp))
        {
            return null;
        }

        await using var users = new FileUserDirectory(config.Directory.File, NullLogger<FileUserDirectory>.Instance, TimeProvider.System);
        await users.StartAsync(cancellationToken);
        var addresses = config.Relay.PostmasterAddresses(config.Node.HostName).ToList();
        foreach (var address in addresses)
        {
            if ((await users.LookUpAsync(address, cancellationToken)).Outcome == LookupOutcome.Found)
            {
                return null;
            }
        }

        return $"mail for <Postmaster> is refused, although every server must accept it: there is no user or alias {string.Join(" or ", addresses)}. "
            + $"Name a user or an alias in {nameof(ProxyConfig.Relay)}:{nameof(RelayOptions.Postmaster)}.";
    }
}
