using MailProxy.Proxy.SessionLimits;
using MailProxy.Proxy.Submission;

namespace MailProxy.Hosting;

/// <summary>Counts each user's sessions and rates across all proxies in Redis, so that a user's limits apply to the whole cluster.</summary>
internal sealed class SharedLimits(RedisCounts counts) : ISharedSessions, ISharedRates
{
    public async ValueTask<SessionCap?> EnterAsync(SessionPlace place, int perUser, int perUserAndAddress)
    {
        var address = place.Network is { } network ? string.Create(CultureInfo.InvariantCulture, $"{(network.IsV6 ? 6 : 4)}:{network.Prefix:x}") : null;
        return await counts.Sessions.EnterAsync(place.Session, place.User, address, perUser, perUserAndAddress) switch
        {
            null => null,
            RedisCap.None => SessionCap.None,
            RedisCap.User => SessionCap.User,
            _ => SessionCap.UserAndAddress,
        };
    }

    public void Leave(SessionPlace place) => counts.Sessions.Leave(place.Session);

    public ValueTask<long?> TakeAsync(SubmissionCount what, string user, int limit) => counts.Rates.TakeAsync(NameOf(what), user, limit);

    public void GiveBack(SubmissionCount what, string user, long hour) => counts.Rates.GiveBack(NameOf(what), user, hour);

    private static string NameOf(SubmissionCount what) => what.ToString().ToLowerInvariant();
}
