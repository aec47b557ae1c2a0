using MailProxy.Certificates;
using MailProxy.Nodes.Reloading;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>The requests that the admin API passes on to its node. Implementations must be thread-safe.</summary>
internal interface IAdminNode
{
    AdminNode Report();

    /// <param name="user">The user's name in the directory; null for the sessions of all users.</param>
    /// <param name="after"><see cref="AdminSessionPage.Next"/> of the previous page; null for the first page.</param>
    /// <param name="limit">Maximum number of sessions on the page. The node may return fewer.</param>
    AdminSessionPage Sessions(string? user, string? after, int limit, AdminSessionFilter filter);

    AdminKicked KickUser(string user);

    AdminKicked KickSession(string id);

    /// <summary>
    /// Forgets wrong passwords, so that logins are accepted again. The caller selects them by user, by client IP address, or by both. With both, only the wrong
    /// passwords that this user sent from this address are forgotten.
    /// </summary>
    Task<AdminUnblocked> UnblockAsync(string? user, IPAddress? client);

    /// <summary>Deletes the directory's cached answers about a user.</summary>
    AdminFlushed Flush(string user);

    /// <summary>Returns the user's name in the directory. If the directory has no such user, returns the name as it was typed.</summary>
    Task<string> NameAsync(string typed, CancellationToken cancellationToken) => Task.FromResult(typed);

    /// <summary>Returns everything that can explain why a user can't log in.</summary>
    /// <param name="name">The user's name as typed for a login.</param>
    /// <param name="protocol">The protocol in lower case. Null means the protocol of the user's last refused login, or IMAP if no login was refused.</param>
    /// <param name="client">
    /// The IP address of the user's client; null if it is not known. If it is given, the answer also lists the connections from this address that failed before
    /// a login.
    /// </param>
    Task<AdminUser> UserAsync(string name, string? protocol, IPAddress? client, CancellationToken cancellationToken);

    AdminCluster Cluster();

    AdminLogins Logins();

    /// <summary>Traces the logins that match the filter. Returns the lines of the trace until the caller cancels it.</summary>
    /// <param name="whenWatching">Called as soon as tracing is active. Every matching login that begins after this call is traced.</param>
    IAsyncEnumerable<AdminTraceLine> TraceAsync(AdminTraceFilter filter, Func<Task> whenWatching, CancellationToken cancellationToken);

    /// <summary>Begins to drain the node, and returns at once. If the node is already draining, the drain gets the new deadline.</summary>
    /// <param name="deadline">The time after which the last sessions are ended; null for the configured time.</param>
    AdminNode Drain(TimeSpan? deadline);

    /// <summary>Ends a drain: the node accepts connections again.</summary>
    /// <exception cref="IOException">A listener cannot be opened. The exception's message gives the reason.</exception>
    Task<AdminNode> UndrainAsync();

    Task<AdminReload> ReloadAsync();

    AdminCertificates Certificates();

    /// <summary>Begins to replace the certificate from ACME, and returns at once. Returns false if the node does not use ACME.</summary>
    bool Renew(AdminRenewal request);
}
