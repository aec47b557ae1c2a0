using MailProxy.Transport.PreLogin;
using MailProxy.Transport.Serving;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MailProxy.Http.Hosting;

/// <summary>
/// Limits a listener's connections, and counts each in the budget until its client has logged in. Kestrel's own limit refuses every newcomer, so one client
/// without a login could take all places.
/// </summary>
/// <param name="most">The maximum number of connections. WebSockets are not counted.</param>
internal sealed class ConnectionGate(PreLoginListener preLogin, int most, RefusalLog refusals)
{
    private int _count;

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using var place = new Place(this);
        if (Interlocked.Increment(ref _count) > most && !preLogin.TryEvictFor(connection.RemoteEndPoint))
        {
            refusals.Add(connection.RemoteEndPoint, LimitReached.Listener);
            return;
        }

        connection.Features.Set<IDecrementConcurrentConnectionCountFeature>(place);
        using var charge = preLogin.Enter(connection);
        await next(connection);
    }

    private sealed class Place(ConnectionGate gate) : IDecrementConcurrentConnectionCountFeature, IDisposable
    {
        private bool _isReleased;

        public void ReleaseConnection()
        {
            if (!Interlocked.Exchange(ref _isReleased, true))
            {
                Interlocked.Decrement(ref gate._count);
            }
        }

        public void Dispose() => ReleaseConnection();
    }
}
