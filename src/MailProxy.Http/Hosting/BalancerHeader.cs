using System.IO.Pipelines;
using MailProxy.Directory.Pipeline.Access;
using MailProxy.Protocols;
using MailProxy.Protocols.ProxyHeader;
using MailProxy.Transport.PreLogin;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MailProxy.Http.Hosting;

/// <summary>Reads the PROXY header with which a balancer begins each connection. The header names the client, and comes before TLS.</summary>
internal static class BalancerHeader
{
    // Balancers send the header at once, so this is more than enough.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="balancers">The balancers' addresses. Connections from other addresses have no header.</param>
    public static void UseBalancerHeader(this ListenOptions listen, PeerNetworks balancers, ILogger logger) => listen.Use(next => async connection =>
    {
        if (!balancers.Contains(connection.RemoteEndPoint as IPEndPoint) || await ReadAsync(connection, logger))
        {
            await next(connection);
        }
    });

    // Returns false if there is no valid header. The connection must then be closed.
    private static async Task<bool> ReadAsync(ConnectionContext connection, ILogger logger)
    {
        var input = connection.Transport.Input;
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            while (true)
            {
                var read = await input.ReadAsync(limit.Token);
                var status = ProxyHeaderReader.TryRead(read.Buffer, out var forwarded, out var end);
                if (status == ReadStatus.Done)
                {
                    input.AdvanceTo(end);
                    connection.RemoteEndPoint = forwarded!.Source ?? connection.RemoteEndPoint;
                    connection.Features.Get<PreLoginCharge>()?.SpeakFor(connection.RemoteEndPoint);
                    return true;
                }

                if (status != ReadStatus.NeedMore || read.IsCompleted)
                {
                    logger.LogWarning("HTTP: {Balancer} sent no valid PROXY protocol header ({Status}), although Http:ProxyHeader is set", connection.RemoteEndPoint, status);
                    return false;
                }

                input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            }
        }
        catch (OperationCanceledException)
        {
            logger.LogWarning("HTTP: {Balancer} sent no PROXY protocol header within {Seconds} s", connection.RemoteEndPoint, Patience.TotalSeconds);
            return false;
        }
        catch (ConnectionResetException)
        {
            // Some health checks connect and disconnect without sending anything.
            return false;
        }
    }
}
