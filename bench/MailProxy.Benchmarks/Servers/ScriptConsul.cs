using MailProxy.Dev.Agent;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Benchmarks.Servers;

/// <summary>
/// Runs only the embedded Consul agent, for the scripts in bench/. The agent keeps its data only in memory. With a data file, it would write all keys after
/// each change, and a real Consul does not have that cost.
/// </summary>
internal static class ScriptConsul
{
    /// <summary>Serves until the process is killed.</summary>
    public static async Task<int> RunAsync(int port)
    {
        await using var agent = await EmbeddedConsulAgent.StartAsync(
            new EmbeddedAgentOptions { Port = port }, NullLogger.Instance, TimeProvider.System, CancellationToken.None);
        await Task.Delay(Timeout.Infinite);
        return 0;
    }
}
