using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using MailProxy.Certificates;
using MailProxy.Http;
using MailProxy.Nodes.Reloading;
using MailProxy.Operations.Admin.SingleProxy;

namespace MailProxy.Operations.Tests;

/// <summary>A node that records the requests.</summary>
internal sealed class FixedAdminNode : IAdminNode
{
    public List<string> Asked { get; } = [];

    public string? Trouble { get; set; }

    public AdminNode Report() =>
        new("proxy-1", "1.0", "serving", true, [new AdminCheck("drain", null, null)], 3, 2, new Dictionary<string, int> { ["store-1"] = 2 }, null);

    public AdminSessionPage Sessions(string? user, string? after, int limit, AdminSessionFilter filter)
    {
        Asked.Add($"sessions {user} {after} {limit}");
        return new AdminSessionPage(
            "proxy-1", [new AdminSession("id", "imap", "Splicing", 1.5, "192.0.2.1:5", user, "store-1", "home", "none", 10, 20, 0, false)], 1, null);
    }

    public AdminKicked KickUser(string user)
    {
        Asked.Add($"kick user {user}");
        return new AdminKicked("proxy-1", 2);
    }

    public AdminKicked KickSession(string id)
    {
        Asked.Add($"kick id {id}");
        return new AdminKicked("proxy-1", 1);
    }

    public AdminFlushed Flush(string user) => new("proxy-1", 2);

    public Task<AdminUnblocked> UnblockAsync(string? user, IPAddress? client)
    {
        Asked.Add($"unblock {user} {client}");
        return Task.FromResult(new AdminUnblocked("proxy-1", 3));
    }

    public Task<AdminUser> UserAsync(string name, string? protocol, IPAddress? client, CancellationToken cancellationToken)
    {
        Asked.Add($"user {name} {protocol} {client}");
        return Task.FromResult(new AdminUser(
            "proxy-1", name, new AdminAccount("disabled", "so marked", []), [], JsonSerializer.SerializeToElement(new { store = "store-1" }), [], 1,
            [new AdminRefused(default, default, 2, "imaps", "192.0.2.1:5", name, "bad_credentials", "wrong password", "Thunderbird", "id")]));
    }

    public AdminLogins Logins() => new("proxy-1", [new AdminLoginMinute(DateTimeOffset.UnixEpoch, 3, new Dictionary<string, int> { ["bad_credentials"] = 2 })]);

    public async IAsyncEnumerable<AdminTraceLine> TraceAsync(
        AdminTraceFilter filter, Func<Task> whenWatching, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await whenWatching();
        yield return new AdminTraceLine(DateTimeOffset.UnixEpoch, 1.5, "s1", "client", "", $"a LOGIN {filter.User} {filter.Client}");
        await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }

    public AdminCluster Cluster() => new(
        "proxy-1", [new AdminProxy("proxy-2", "1.0", null, 7, new Uri("http://127.0.0.1:1/"))],
        [new AdminStore("store-1", "192.0.2.9", new Dictionary<string, int> { ["imap"] = 143 }, "online", "")], 3);

    public AdminCertificates Certificates() => new("proxy-1", [], null);

    public bool Renew(AdminRenewal request) => false;

    public AdminNode Drain(TimeSpan? deadline)
    {
        Asked.Add($"drain {deadline}");
        return Report() with { State = "refusing" };
    }

    public Task<AdminNode> UndrainAsync() => Trouble is null ? Task.FromResult(Report()) : throw new IOException(Trouble);

    public Task<AdminReload> ReloadAsync() => Task.FromResult(new AdminReload("proxy-1", ["Limits:Idle"], ["Node:Name"], [], []));
}
