using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Moves;
using MailProxy.Operations.Cluster;
using MailProxy.Routing.Consul;
using MailProxy.Runtime;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>Runs <c>mailproxy user move</c>. In this process the command can be interrupted. As a separate process it can be killed.</summary>
internal sealed class ChaosOperator(string operatorFile, ChaosJournal journal)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    // Shorter than the default, so that a stuck move does not use up the run's time.
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(20);

    /// <summary>Runs the command in this process. Interrupts it if it is still running after <paramref name="interruptAfter"/> milliseconds.</summary>
    /// <param name="server">The target server, for a move within a store.</param>
    public async Task<ChaosOutcome> RunAsync(ChaosUser user, string? to, MoveRequestKind kind, int? interruptAfter, string? server = null)
    {
        using var stop = new CancellationTokenSource(interruptAfter is { } after ? TimeSpan.FromMilliseconds(after) : Patience);
        await using var output = new StringWriter();
        var name = $"{kind} {to ?? ""} {server}{(interruptAfter is null ? "" : ", to be interrupted")}";
        journal.Note(user.Name, $"MOVE {name}: begins");
        string problem;
        try
        {
            await using var cluster = new ClusterView(
                new(operatorFile, IsNamed: true), () => ClusterConfiguration.Load(operatorFile, []), null, TextWriter.Null);
            await using var context = cluster.OpenMoves("chaos");
            var report = new MoveReport(
                new((_, line) => output.WriteLine(JsonSerializer.Serialize<object>(line, OperationJson.SparseLine)), null, TextWriter.Null));
            var request = new MoveRequest(user.Name, to, kind, new MoveSettings(null, Purge: false, Hold, server));
            await new UserMove(context, report.CopierOutput).RunAsync(request, report, stop.Token);
            return Judge(user, name, output.ToString());
        }
        catch (Exception refused) when (refused is MoveException or ConsulException)
        {
            problem = refused.Message;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            problem = "interrupted";
            if (interruptAfter is null)
            {
                journal.Violate(user.Name, $"MOVE {name}: not over within {Patience}");
            }
        }
        catch (Exception exception)
        {
            // On the command line, this exception would have crashed the program with a stack trace.
            journal.Violate(user.Name, $"MOVE {name}: {exception}");
            problem = exception.Message;
        }

        return Standing(user, name, output + problem);
    }

    /// <summary>Runs the command as a process. Kills it if it is still running after <paramref name="killAfter"/> milliseconds.</summary>
    public async Task<ChaosOutcome> RunProcessAsync(ChaosUser user, string? to, MoveRequestKind kind, int? killAfter)
    {
        string[] what = kind switch
        {
            MoveRequestKind.Resume => ["--resume"],
            MoveRequestKind.Abort => ["--abort"],
            _ => [to!],
        };
        var name = $"{kind} {to ?? ""} as a process";
        journal.Note(user.Name, $"MOVE {name}: begins");
        await using var move = MailProxyProcess.Start(["user", "move", user.Name, .. what, "--json", "--timeout", "20", "--config", operatorFile]);
        var exit = move.ExitAsync(Patience);
        if (killAfter is { } after && await Task.WhenAny(exit, Pace.PauseAsync(after)) != exit)
        {
            await move.KillAsync();
            journal.Killed($"the command that moves {user.Name}");
            return Standing(user, name, move.Output + "\nkilled");
        }

        await exit;
        return Judge(user, name, move.Output);
    }

    private ChaosOutcome Judge(ChaosUser user, string name, string output)
    {
        var last = output.Split('\n').LastOrDefault(line => line.StartsWith("{\"done\"", StringComparison.Ordinal));
        if (last is null || JsonNode.Parse(last) is not { } told || told["store"] is null)
        {
            return Standing(user, name, output);
        }

        user.Home = (string)told["store"]!;
        var isMoved = (bool)told["done"]!;
        journal.Count(isMoved ? "moves completed" : "moves taken back");
        if (isMoved)
        {
            journal.Took("hold as operators see it", (double)told["heldSeconds"]!);
        }

        journal.Note(user.Name, $"MOVE {name}: {output.Trim()}");
        return isMoved ? ChaosOutcome.Moved : ChaosOutcome.TakenBack;
    }

    private ChaosOutcome Standing(ChaosUser user, string name, string output)
    {
        journal.Count("commands that ended without an end of the move");
        journal.Note(user.Name, $"MOVE {name}: {output.Trim()}");
        return ChaosOutcome.Open;
    }
}
