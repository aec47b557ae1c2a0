using MailProxy.Routing.Rules;
using Microsoft.AspNetCore.Routing;
using static MailProxy.Operations.Admin.SingleProxy.QueryText;

namespace MailProxy.Operations.Admin.SingleProxy;

/// <summary>Answers the requests about one proxy's locks. With Consul, the command has written the change there before.</summary>
internal sealed class LockEndpoints(WatchedNode node, ILogger logger)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    private IReadOnlyDictionary<string, string> Locks => node.Routing.Router.Locks;

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.Serve(ProxyRequests.Locks, () => Locks.ToDictionary());
        routes.Serve(ProxyRequests.Lock, LockAsync);
        routes.Serve(ProxyRequests.Unlock, UnlockAsync);
    }

    private static string NameOf(string? typed) =>
        Text(typed, "user") is { } name && !name.Any(char.IsControl) ? name.ToLowerInvariant() : throw Wrong("give user=NAME");

    private async Task<NodeLock> LockAsync(LockQuery query, HttpContext context)
    {
        var (name, note) = (NameOf(query.User), Text(query.Note, "note") ?? "");
        logger.LogInformation("An operator at {Client} {Change} {User}", context.Connection.RemoteIpAddress, "locks", name);
        if (node.Routing is StaticRouting alone)
        {
            var isChange = !Locks.ContainsKey(name);
            alone.SetLock(name, note);
            return Done(name, isChange);
        }

        var consul = (RoutingService)node.Routing;
        var hasLock = await WaitAsync(() => Locks.ContainsKey(name), ProxyRequests.Lock.NodeWait, context.RequestAborted);
        if (!hasLock)
        {
            consul.Locks.Lock(name, note);
        }

        consul.SaveLocks();
        return Done(name, isChange: !hasLock);
    }

    private async Task<NodeLock> UnlockAsync(UserQuery query, HttpContext context)
    {
        var name = NameOf(query.User);
        logger.LogInformation("An operator at {Client} {Change} {User}", context.Connection.RemoteIpAddress, "unlocks", name);
        var wasLocked = Locks.ContainsKey(name);
        if (node.Routing is RoutingService consul)
        {
            consul.Locks.Drop(name);
            await WaitAsync(() => !Locks.ContainsKey(name) || consul.HasLostConsul, ProxyRequests.Unlock.NodeWait, context.RequestAborted);
            if (consul.HasLostConsul)
            {
                consul.Locks.Overrule(name);
            }
        }
        else
        {
            ((StaticRouting)node.Routing).SetLock(name, note: null);
        }

        if (Locks.ContainsKey(name))
        {
            throw new OperationException("the change has not reached this proxy from Consul. See 'mailproxy status'");
        }

        return Done(name, wasLocked) with { StillLockedBy = LockNames.Find(Locks, name) };
    }

    // The user may have a new password by the time of the unlock. The old one must not work from the cache.
    private NodeLock Done(string name, bool isChange)
    {
        if (!LockNames.IsDomain(name))
        {
            var one = new Dictionary<string, string> { [name] = "" };
            node.Directory.Forget(name);
            node.Directory.ForgetWhere(user => LockNames.Find(one, user.Name) is not null);
            return new(isChange);
        }

        var domain = LockNames.InAscii(name);
        node.Directory.ForgetWhere(user => LockNames.InAscii(user.Name).EndsWith(domain, StringComparison.OrdinalIgnoreCase));
        return new(isChange) { IsOfDomain = true };
    }

    private async Task<bool> WaitAsync(Func<bool> isDone, TimeSpan patience, CancellationToken stop)
    {
        var began = node.Time.GetTimestamp();
        while (!isDone() && node.Time.GetElapsedTime(began) < patience)
        {
            await Task.Delay(Poll, node.Time, stop);
        }

        return isDone();
    }
}

/// <param name="IsDone">False if this proxy had nothing to change.</param>
internal sealed record NodeLock(bool IsDone)
{
    /// <summary>Set only by a node of 1.2.0. Later ones refuse a lock that they cannot save.</summary>
    public bool IsForgottenAtRestart { get; init; }

    /// <summary>Only written: without it, a command of 1.2.0 says that this proxy cannot lock a domain.</summary>
    public bool IsOfDomain { get; init; }

    /// <summary>After an unlock: another lock that still stops the user, or null.</summary>
    public string? StillLockedBy { get; init; }
}
