using MailProxy.Routing.Health;

namespace MailProxy.Setup.Connections;

/// <summary>Prints a line for each connection or right that was tried, and counts the results.</summary>
internal sealed class TrialReport(TextWriter output, CancellationToken stop)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    private int _passed;
    private int _untried;

    public int Failed { get; private set; }

    public CancellationToken Stop => stop;

    public string Summary => $"Connections and rights: {_passed} ok, {Failed} failed, {_untried} not tried.";

    /// <summary>Says what to change if a store's port does not work.</summary>
    public static string AdviceFor(ProbeProblem? problem, EndpointHealth endpoint)
    {
        if (problem?.IsLocal == true)
        {
            return "Check the store's address, and this machine's DNS, network and limits. Then try again.";
        }

        if (problem?.IsOfCertificate == true)
        {
            return "Name the CA of its certificate in Stores:Tls:Authorities, or its CA and name in Stores:Access (docs/stores.md).";
        }

        if (problem?.IsRefused == true || endpoint.IsCutOff)
        {
            return $"Start that service on {endpoint.Address}, and let this machine through its firewall.";
        }

        return "Look into that server's log, and compare the port's use of TLS with the store's 'tls'.";
    }

    /// <param name="problem">Null if it works.</param>
    public void Add(string what, string? problem, string advice)
    {
        if (problem is null)
        {
            _passed++;
            output.WriteLine($"ok         {what}");
            return;
        }

        Failed++;
        output.WriteLine($"FAILED     {what}: {PrintableText.Of(problem).TrimEnd('.')}.\n           {advice}");
    }

    /// <summary>For what works, but will cause trouble. It does not change the exit code.</summary>
    public void Warn(string what, string advice) => output.WriteLine($"warning    {what}.\n           {advice}");

    public void Skip(string what, string why)
    {
        _untried++;
        output.WriteLine($"not tried  {what}: {why}");
    }

    /// <param name="trial">Returns null if it works, and otherwise the reason. It may also throw.</param>
    /// <returns>True if it works.</returns>
    public async Task<bool> TryAsync(string what, string advice, Func<CancellationToken, Task<string?>> trial)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Patience);
        string? problem;
        try
        {
            problem = await trial(limit.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            problem = $"no answer within {Patience.TotalSeconds:0} s";
        }
        catch (Exception exception) when (exception is ConsulException or MoveException or IOException or SocketException)
        {
            problem = exception.Message;
        }

        Add(what, problem, advice);
        return problem is null;
    }

    /// <summary>Tries only whether a port takes a connection.</summary>
    public Task TryPortAsync(string setting, string host, int port) => TryAsync(
        $"{setting}: a TCP connection to {host}, port {port}", $"Start that server, open its firewall, or correct {setting}.",
        async limit =>
        {
            using var socket = await Dialer.ConnectAsync(host, port, limit);
            return null;
        });
}
