namespace MailProxy.Directory.Providers.Ldap;

/// <summary>
/// The LDAP servers in their configured order. A request goes to the first server that works. If a server fails, the next server is asked, within the time
/// limit.
/// </summary>
internal sealed class LdapServers(IReadOnlyList<LdapServer> servers)
{
    public IReadOnlyList<LdapServer> All => servers;

    /// <summary>The reasons why some servers are out of use at the moment, or null if all servers are in use.</summary>
    public string? Problems
    {
        get
        {
            var told = servers.Where(server => server.Problem is not null).Select(server => $"{server.Address}: {server.Problem}").ToList();
            return told.Count == 0 ? null : string.Join("; ", told);
        }
    }

    public bool AreAllAside => servers.All(server => server.Problem is not null);

    /// <param name="question">The function that sends the request on a connection. If a server fails, the function is called again for the next server.</param>
    /// <exception cref="LdapFaultException">No server answered. The text of the exception gives the error of each server.</exception>
    public T Ask<T>(bool asUser, Deadline deadline, Func<LdapConnection, T> question)
    {
        var told = new List<string>();
        foreach (var server in servers)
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
                return server.Ask(asUser, deadline, question);
            }
            catch (LdapFaultException fault)
            {
                told.Add($"{server.Address}: {fault.Message}");
            }
        }

        throw new LdapFaultException(LdapFault.Unreachable, string.Join("; ", told));
    }
}
