using System.Net;
using System.Runtime.CompilerServices;
using MailProxy.Certificates;
using MailProxy.Nodes.Reloading;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Admin.SingleProxy;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>A proxy that answers each request with a sample.</summary>
internal sealed class SampleNode : IAdminNode
{
    public Sample Sample { get; set; } = Sample.Full;

    public bool UsesAcme { get; set; }

    public AdminNode Report() => Sample.Of<AdminNode>();

    public AdminSessionPage Sessions(string? user, string? after, int limit, AdminSessionFilter filter) => Sample.Of<AdminSessionPage>();

    public AdminKicked KickUser(string user) => Sample.Of<AdminKicked>();

    public AdminKicked KickSession(string id) => Sample.Of<AdminKicked>();

    public Task<AdminUnblocked> UnblockAsync(string? user, IPAddress? client) =>
        Task.FromResult(Sample.Of<AdminUnblocked>());

    public AdminFlushed Flush(string user) => Sample.Of<AdminFlushed>();

    public Task<AdminUser> UserAsync(string name, string? protocol, IPAddress? client, CancellationToken cancellationToken) =>
        Task.FromResult(Sample.Of<AdminUser>());

    public AdminCluster Cluster() => Sample.Of<AdminCluster>();

    public AdminLogins Logins() => Sample.Of<AdminLogins>();

    public async IAsyncEnumerable<AdminTraceLine> TraceAsync(
        AdminTraceFilter filter, Func<Task> whenWatching, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await whenWatching();

        // Two lines show what separates them.
        yield return Sample.Of<AdminTraceLine>();
        yield return Sample.Of<AdminTraceLine>();
    }

    public AdminNode Drain(TimeSpan? deadline) => Report();

    public Task<AdminNode> UndrainAsync() => Task.FromResult(Report());

    public Task<AdminReload> ReloadAsync() => Task.FromResult(Sample.Of<AdminReload>());

    public AdminCertificates Certificates() => Sample.Of<AdminCertificates>();

    public bool Renew(AdminRenewal request) => UsesAcme;
}
