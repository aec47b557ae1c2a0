using MailProxy.Operations.Admin.SingleProxy;

namespace MailProxy.Hosting;

/// <summary>Asks another proxy while Consul does not answer, with the credentials that commands on this machine use.</summary>
internal static class PeerClient
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns null if the peer does not answer.</summary>
    public static async Task<PeerTables?> AskPlacesAsync(ProxyConfig config, Uri peer, ILogger logger, CancellationToken stop)
    {
        string? problem;
        try
        {
            using var client = new AdminClient(ClusterConfiguration.LoadAdminAccess(config.Admin, own: null, Timeout));
            var answer = await ProxyRequests.Places.AskAsync(client, peer, stop);
            if (answer.Value is { } tables)
            {
                return tables;
            }

            problem = answer.Problem;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // A token or certificate cannot be read.
            problem = exception.Message;
        }

        logger.LogDebug("{Peer} has not told its tables of servers: {Problem}", peer, problem);
        return null;
    }
}
