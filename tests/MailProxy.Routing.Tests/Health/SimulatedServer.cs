using System.Collections.Concurrent;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;

namespace MailProxy.Routing.Tests.Health;

/// <summary>What one proxy finds at the server 10.0.0.1. All other servers work.</summary>
internal sealed class SimulatedServer : IStoreProbe, IOpenSessions
{
    public const string Address = "10.0.0.1";

    public enum Port
    {
        Greets,
        Hangs,
        Drops,
        Refuses,

        /// <summary>The proxy cannot try it.</summary>
        Untried,
    }

    public ConcurrentDictionary<StoreService, Port> Ports { get; } = [];

    public bool AnswersSessions { get; set; }

    public bool ClosesSessions { get; set; }

    public bool HasLostSessions { get; set; }

    public int EndedSessions { get; private set; }

    public static void Open(EndpointHealth endpoint, int sessions)
    {
        for (var session = 0; session < sessions; session++)
        {
            endpoint.Load.SessionBegan();
        }
    }

    public async Task<ProbeProblem?> ProbeAsync(StoreNode store, StoreService service, EndpointHealth endpoint, CancellationToken cancellationToken)
    {
        var port = endpoint.Address == Address ? Ports.GetValueOrDefault(service) : Port.Greets;
        if (port == Port.Hangs)
        {
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }

        return port == Port.Greets ? null : new("no greeting", IsRefused: port == Port.Refuses) { IsLocal = port == Port.Untried };
    }

    public Func<bool> WatchAnswers(StoreCandidate server) => () => AnswersSessions;

    public Func<bool> WatchLoss(StoreCandidate server) => () => HasLostSessions;

    public Func<bool>? EndOne(StoreCandidate server)
    {
        EndedSessions++;
        return () => ClosesSessions;
    }
}
