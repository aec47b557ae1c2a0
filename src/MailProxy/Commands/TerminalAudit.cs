using MailProxy.Operations.Audit;

namespace MailProxy.Commands;

/// <summary>Gives the audit a line for each change that an operator makes in a terminal.</summary>
internal static class TerminalAudit
{
    public static async Task<Answer> RunAsync(Operation operation, Request request, OperationCall call)
    {
        // Each proxy that is searched for mail writes a line of its own. A scheduler's job prunes every minute, and has its own log.
        if (!operation.IsAudited(request) || operation.Effect == Effect.ShowsMail || request is Operations.Proxies.PruneProxiesRequest)
        {
            return await operation.RunAsync(call, request);
        }

        var command = operation.WordsOf(request);
        var isBegun = operation.IsJob && await SendAsync(call.Cluster, command, AuditResult.Begun) is null;
        Answer? last = null;
        var result = AuditResult.Interrupted;
        try
        {
            var answer = await operation.RunAsync(call with { Report = report => call.Report(last = report) }, request);
            result = AuditResult.Of(answer, last, call.Stop.IsCancellationRequested);
            return answer;
        }
        catch (OperationException exception)
        {
            result = AuditResult.Of(exception, call.Stop.IsCancellationRequested);
            throw;
        }
        finally
        {
            await WarnAsync(await SendAsync(call.Cluster, command, result), isBegun ? "The end of this command" : "This command", call.Notes);
        }
    }

    /// <summary>Notes the change of a file. Without a configuration there is no cluster, and so no audit.</summary>
    public static async Task NoteAsync(ProxyConfig? config, string file, string command)
    {
        if (config is not null && !config.Admin.Validate(nameof(config.Admin)).Any())
        {
            await using var cluster = new ClusterView(new(file, IsNamed: true), () => ClusterConfiguration.Of(config, file), null, TextWriter.Null);
            await WarnAsync(await SendAsync(cluster, command, "done"), "This command", Console.Error);
        }
    }

    private static async Task WarnAsync(string? problem, string what, TextWriter errors)
    {
        if (problem is not null)
        {
            await errors.WriteLineAsync($"{what} is not in the audit: {problem}");
        }
    }

    private static async Task<string?> SendAsync(ClusterView cluster, string command, string result)
    {
        try
        {
            return await AuditOperations.SendAsync(cluster, new(OperationCommand.Operator, command, result));
        }
        catch (OperationException)
        {
            // The configuration has errors. The command says so, and changes nothing.
            return null;
        }
    }
}
