using System.Text.Json.Serialization;
using MailProxy.Certificates;
using MailProxy.Nodes.Reloading;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Pins;
using MailProxy.Operations.Users;
using MailProxy.Routing.Consul.Feeds;
using static System.Net.Http.HttpMethod;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>
/// All requests to a single proxy. Operations send them by these rows, and <see cref="AdminEndpoints"/> and
/// <see cref="WatchEndpoints"/> answer by the same rows. Proxies of different versions ask each other, so paths and the
/// names of parameters and fields must stay. A client that may only look sends no POST, except those with OnlyLooks.
/// </summary>
internal static class ProxyRequests
{
    // These answers leave out the fields that are null, and escape all that is not ASCII.
    private static readonly JsonSerializerOptions Sparse = new(OperationJson.Line)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = null,
    };

    public static readonly ProxyRequest<AdminNode> Node = new(Get, "/v1/node", Sparse);
    public static readonly ProxyRequest<AdminCluster> Cluster = new(Get, "/v1/cluster", Sparse);
    public static readonly ProxyRequest<DrainQuery, AdminNode> Drain = new(Post, "/v1/drain", Sparse);
    public static readonly ProxyRequest<AdminNode> Undrain = new(Post, "/v1/undrain", Sparse);
    public static readonly ProxyRequest<AdminReload> Reload = new(Post, "/v1/reload", Sparse);
    public static readonly ProxyRequest<AdminCertificates> Certificates = new(Get, "/v1/certificates", Sparse);
    public static readonly ProxyRequest<RenewQuery, AdminCertificates> Renew = new(Post, "/v1/certificates/renew", Sparse);

    public static readonly ProxyRequest<SessionsQuery, AdminSessionPage> Sessions = new(Get, "/v1/sessions", Sparse);
    public static readonly ProxyRequest<KickQuery, AdminKicked> Kick = new(Post, "/v1/sessions/kick", Sparse) { IsForSupport = true };
    public static readonly ProxyRequest<AdminLogins> Logins = new(Get, "/v1/logins", Sparse);
    public static readonly ProxyRequest<TraceQuery, AdminTraceLine> Trace = new(Get, "/v1/trace", Sparse);

    public static readonly ProxyRequest<WhyQuery, AdminUser> User = new(Get, "/v1/user", Sparse);
    public static readonly ProxyRequest<FindQuery, List<string>> Users = new(Get, "/v1/users");
    public static readonly ProxyRequest<NamesQuery, List<UserLine>> UserStates = new(Post, "/v1/users/states")
    {
        BodyForm = NamesQuery.Form,
        OnlyLooks = true,
    };

    public static readonly ProxyRequest<UnblockQuery, AdminUnblocked> Unblock = new(Post, "/v1/unblock", Sparse) { IsForSupport = true };
    public static readonly ProxyRequest<UserQuery, AdminFlushed> Flush = new(Post, "/v1/flush", Sparse);
    public static readonly ProxyRequest<LockQuery, NodeLock> Lock = new(Post, "/v1/lock")
    {
        IsForSupport = true,

        // A change in Consul reaches a proxy within a second. A thief gets no more time than that.
        NodeWait = TimeSpan.FromSeconds(1),
    };

    public static readonly ProxyRequest<UserQuery, NodeLock> Unlock = new(Post, "/v1/unlock") { IsForSupport = true, NodeWait = TimeSpan.FromSeconds(3) };
    public static readonly ProxyRequest<Dictionary<string, string>> Locks = new(Get, "/v1/locks");

    public static readonly ProxyRequest<NodeFindings> Problems = new(Get, "/v1/problems")
    {
        // The commands of 1.1.0 and before wait only 5 s in all.
        NodeWait = TimeSpan.FromSeconds(3.5),
    };

    public static readonly ProxyRequest<TrafficQuery, NodeTraffic> Traffic = new(Get, "/v1/traffic");
    public static readonly ProxyRequest<LimitQuery, List<SenderLine>> Senders = new(Get, "/v1/senders");
    public static readonly ProxyRequest<LimitQuery, List<AuditLine>> Audit = new(Get, "/v1/audit");
    public static readonly ProxyRequest<AuditEntry, NodeChange> AddAudit = new(Post, "/v1/audit")
    {
        BodyForm = """{"operator":"NAME","command":"TEXT","result":"TEXT"}""",
        IsForSupport = true,
    };

    public static readonly ProxyRequest<HistoryQuery, NodeMail> Mail = new(Post, "/v1/mail") { IsForSupport = true };

    public static readonly ProxyRequest<NamesQuery, NodeDirectory> Directory = new(Post, "/v1/directory")
    {
        BodyForm = NamesQuery.Form,
        OnlyLooks = true,

        // The command status sends up to three of these requests, one after the other.
        NodeWait = TimeSpan.FromSeconds(1),
    };

    public static readonly ProxyRequest<AcceptedUsers> AcceptUserLoss = new(Post, "/v1/directory/accept-loss");

    public static readonly ProxyRequest<PeerTables> Places = new(Get, "/v1/places") { NodeWait = TimeSpan.FromSeconds(2) };

    public static readonly ProxyRequest<List<LostKey>> LostRoutes = new(Get, "/v1/routes/lost");
    public static readonly ProxyRequest<NodeChange> AcceptLoss = new(Post, "/v1/routes/accept-loss");
    public static readonly ProxyRequest<PinQuestion, PinVerdict> NeedlessPins = new(Post, "/v1/pins/needless")
    {
        BodyForm = """{"pins":{"USER":"STORE"}}""",
    };
}

internal sealed record DrainQuery(string? Deadline);

internal sealed record RenewQuery(string? Serial, string? Key);

internal sealed record SessionsQuery(
    string? Limit, string? User, string? After, string? Store, string? Client, string? Protocol);

internal sealed record KickQuery(string? User, string? Id);

internal sealed record TraceQuery(string? Seconds, string? User, string? Client);

internal sealed record WhyQuery(string? Name, string? Protocol, string? Client);

internal sealed record FindQuery(string? Part);

internal sealed record UnblockQuery(string? User, string? Client);

internal sealed record UserQuery(string? User);

internal sealed record LockQuery(string? User, string? Note);

internal sealed record LimitQuery(string? Limit);

/// <param name="Day">Any text asks for the last day instead of the last hour.</param>
internal sealed record TrafficQuery(string? Day);

/// <param name="AreDisputed">True if the proxies' directories differ about these names.</param>
internal sealed record NamesQuery(IReadOnlyList<string> Names, bool AreDisputed = false)
{
    public const int Most = 50;
    public const string Form = """{"names":["NAME"]}""";
}

internal sealed record AuditEntry(string? Operator, string? Command, string? Result);

internal sealed record HistoryQuery(
    string? Limit, string? To, string? From, string? MessageId, string? Since, string? Until, string? Operator, string? Fate = null,
    string? Store = null, string? Client = null);
