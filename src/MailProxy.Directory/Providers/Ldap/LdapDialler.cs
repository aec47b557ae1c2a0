namespace MailProxy.Directory.Providers.Ldap;

/// <summary>Opens connections to LDAP servers. The methods block, so they must be called on the LDAP provider's own threads.</summary>
internal sealed class LdapDialler(LdapDirectoryOptions options, TimeProvider time)
{
    /// <summary>Connects to a server, begins TLS if it is configured, and logs in with the service account.</summary>
    /// <param name="isForUsers">True if the connection is for checking users' passwords. Such a connection does not log in with the service account.</param>
    /// <exception cref="LdapFaultException">The connection failed. The exception's message gives the reason.</exception>
    public LdapLink Dial(LdapServerAddress server, bool isForUsers, Deadline deadline)
    {
        // libldap takes one name for DNS and for TLS, and no certificate has the dot at the end of an absolute name.
        server = (server.IsTls || options.StartTls) && server.Host is [_, .., '.'] ? server with { Host = server.Host[..^1] } : server;
        var connection = LibLdap.Create(server, deadline.AtMost(options.ConnectTimeout), options.Timeout);

        // The time limit is rounded up to whole seconds, as libldap does with its own limit for searches.
        var limit = TimeSpan.FromSeconds(Math.Ceiling(options.Timeout.TotalSeconds));
        var link = new LdapLink(connection, time, limit);
        try
        {
            LibLdap.ReportConnecting(LdapSocket.HandleOf(connection));

            // StartTLS is a request and a handshake in one call.
            link.Call(() => Prepare(connection, server), options.StartTls ? limit + options.ConnectTimeout : options.ConnectTimeout);
            if (!isForUsers)
            {
                link.Call(() => Bind(connection, server), limit);
            }

            return link;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    [SuppressMessage("Interoperability", "CA1416", Justification = "LibLdap.Problem keeps the provider from starting on Windows.")]
    private void Prepare(LdapConnection connection, LdapServerAddress server)
    {
        var step = "certificates could not be loaded";
        try
        {
            // A search must never trigger an automatic bind. Referrals are not followed, because the password would then be sent to another server.
            connection.AutoBind = false;
            connection.SessionOptions.ReferralChasing = ReferralChasingOptions.None;
            connection.SessionOptions.SecureSocketLayer = server.IsTls;
            if (options.Authorities.Length > 0)
            {
                LibLdap.Trust(LdapSocket.HandleOf(connection), options.Authorities);
            }

            if (server.IsTls || options.StartTls)
            {
                connection.SessionOptions.StartNewTlsSessionContext();
            }

            if (options.StartTls)
            {
                step = "StartTLS failed";
                connection.SessionOptions.StartTransportLayerSecurity(null);
            }
            else if (server.IsTls && !LibLdap.TryConnect(LdapSocket.HandleOf(connection)))
            {
                throw new LdapFaultException(LdapFault.Unreachable, $"cannot connect{Advice(server)}");
            }
        }
        catch (Exception exception) when (exception is DirectoryException or IOException or TlsOperationException)
        {
            throw LdapFaults.Of(exception, $"{step}{Advice(server)}");
        }
    }

    private void Bind(LdapConnection connection, LdapServerAddress server)
    {
        try
        {
            var password = options.BindDn.Length == 0 ? "" : PasswordFile.Read(options.BindPasswordFile);
            if (options.BindDn.Length > 0 && password.Length == 0)
            {
                // If the password is empty, some servers accept the login, but treat it as anonymous (RFC 4513 5.1.2).
                throw new LdapFaultException(LdapFault.Unreachable, $"'{options.BindPasswordFile}' is empty: its first line is the password");
            }

            connection.AuthType = options.BindDn.Length == 0 ? AuthType.Anonymous : AuthType.Basic;
            connection.Bind(options.BindDn.Length == 0 ? null : new NetworkCredential(options.BindDn, password));
        }
        catch (LdapException exception) when (exception.ErrorCode == LdapFaults.InvalidCredentials)
        {
            // The server rejected the service account's password, not a user's password.
            throw new LdapFaultException(
                LdapFault.Unreachable, $"the server refuses {nameof(options.BindDn)} '{options.BindDn}' with the password in '{options.BindPasswordFile}'",
                exception);
        }
        catch (DirectoryException exception)
        {
            throw LdapFaults.Of(exception, $"cannot bind as {(options.BindDn.Length == 0 ? "anonymous" : options.BindDn)}{Advice(server)}");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new LdapFaultException(LdapFault.Unreachable, $"'{options.BindPasswordFile}' cannot be read: {exception.Message}", exception);
        }
    }

    // If a certificate is not trusted, libldap reports only that the server is down, so the error text mentions certificates too.
    private string Advice(LdapServerAddress server) => !server.IsTls && !options.StartTls ? ""
        : $" (if it is up: its certificate must be for '{server.Host}' and of a CA in {(options.Authorities.Length > 0 ? $"'{options.Authorities}'" : "the system's list")})";
}
