namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// A request goes to the first server that works. If a server fails, the next server is asked, within the time limit. A server that is put aside is never
/// asked, because the attempt could block one of the provider's few threads.
/// </summary>
internal static class LdapServers
{
    /// <param name="question">The function that sends the request on a connection. If a server fails, the function is called again for the next server.</param>
    /// <param name="limit">The time limit at one server. Null for the setting Timeout.</param>
    /// <exception cref="LdapFaultException">No server answered. The text of the exception gives the error of each server.</exception>
    public static T Ask<T>(this ServerSet<LdapServer> servers, bool asUser, Deadline deadline, Func<LdapConnection, T> question, TimeSpan? limit = null)
    {
        var told = new List<string>();
        foreach (var server in servers.All)
        {
            if (server.Problem is { } problem)
            {
                told.Add($"{server.Address}: not used now, {problem}");
                continue;
            }

            if (deadline.Remaining <= TimeSpan.Zero)
            {
                told.Add($"{server.Address}: no time left to ask it");
                continue;
            }

            try
            {
                return server.Ask(asUser, deadline, question, limit);
            }
            catch (LdapFaultException fault)
            {
                told.Add($"{server.Address}: {fault.Message}");
            }
        }

        throw new LdapFaultException(LdapFault.Unreachable, string.Join("; ", told));
    }
}
