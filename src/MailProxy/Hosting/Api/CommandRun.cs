using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace MailProxy.Hosting.Api;

/// <summary>Runs operators' commands in this process, with the configuration of this node. Logs each command that changes something.</summary>
/// <param name="configuration">The command-line options that name the configuration file. Some commands print the file's path.</param>
/// <param name="running">
/// Returns the configuration in use. The file may differ from it, because the file may have errors or changes that need a restart.
/// </param>
[SuppressMessage("Reliability", "CA1001", Justification = "A token source without a timer has nothing to dispose, and a late command still reads its token.")]
internal sealed class CommandRun(IReadOnlyList<string> configuration, Func<ProxyConfig> running, AuditLog audit, TimeProvider time)
{
    private readonly ConcurrentDictionary<Task, bool> _running = new();
    private readonly CancellationTokenSource _finish = new();
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Returns the reason why this client may not run this command here, or null.</summary>
    public static (int Status, string Why)? Refusal(ParseResult parsed, AdminRole role) =>
        parsed.Errors.Count > 0 ? (StatusCodes.Status400BadRequest, string.Join(' ', parsed.Errors.Select(error => error.Message)))
        : RemoteCommands.RefusalAtNode(parsed) is { } refusal ? (StatusCodes.Status400BadRequest, refusal)
        : role == AdminRole.Reader && RemoteCommands.Find(parsed) == true
            ? (StatusCodes.Status403Forbidden, $"this token may only look, and '{RemoteCommands.PathOf(parsed)}' changes something: use the one in Admin:TokenFile")
        : null;

    /// <summary>Runs the command, and returns its output while it runs. The last event has the exit code.</summary>
    /// <param name="client">The address of the client, for the audit line.</param>
    /// <param name="hangUp">Cancelled when the client has disconnected. The command then ends as after Ctrl-C.</param>
    public IAsyncEnumerable<(string Name, string Text)> RunAsync(AdminCommand command, ParseResult parsed, IPAddress? client, CancellationToken hangUp)
    {
        var events = Channel.CreateUnbounded<(string, string)>();

        // When the node stops, a running "user move" is allowed to finish, because it takes only seconds. Other commands are told at once to start no new work.
        var nodeStops = RemoteCommands.PathOf(parsed) == "user move" ? _stop.Token : _finish.Token;
        var running = Task.Run(() => RunAndAuditAsync(command, parsed, client, events.Writer, hangUp, nodeStops), CancellationToken.None);
        _running[running] = true;
        _ = running.ContinueWith(done => _running.TryRemove(done, out _), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        return events.Reader.ReadAllAsync(CancellationToken.None);
    }

    /// <summary>Lets running commands finish the work that they have started. Cancels the commands when the time limit is reached.</summary>
    public async Task EndAsync(TimeSpan limit)
    {
        await _finish.CancelAsync();
        try
        {
            await Task.WhenAll(_running.Keys).WaitAsync(limit, time);
        }
        catch (TimeoutException)
        {
            await _stop.CancelAsync();
        }
    }

    private async Task RunAndAuditAsync(
        AdminCommand command, ParseResult parsed, IPAddress? client, ChannelWriter<(string, string)> events, CancellationToken hangUp,
        CancellationToken nodeStops)
    {
        var isChange = RemoteCommands.Find(parsed) == true;
        var before = isChange ? await audit.LookAsync(parsed) : null;
        var exit = await RunAsync(command, events, hangUp, nodeStops);
        if (isChange)
        {
            await audit.WriteAsync(command, parsed, client, before, exit);
        }
    }

    private async Task<int> RunAsync(AdminCommand command, ChannelWriter<(string, string)> events, CancellationToken hangUp, CancellationToken nodeStops)
    {
        var exit = 1;
        await using var output = new EventWriter(AdminCommandEvents.Out, events);
        await using var errors = new EventWriter(AdminCommandEvents.Error, events);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(hangUp, nodeStops);
        try
        {
            using var input = new StringReader(command.Input ?? "");
            OperatorConfig.Use(running());
            Terminal.Use(new RemoteTerminal(output, errors, input, command.Operator));
            exit = await MailProxyCommand.RunAsync([.. command.Arguments, .. configuration], either.Token);
        }
        catch (Exception exception)
        {
            await errors.WriteLineAsync(exception.Message);
        }
        finally
        {
            output.Flush();
            errors.Flush();
            events.TryWrite((AdminCommandEvents.Exit, exit.ToString(CultureInfo.InvariantCulture)));
            events.Complete();
        }

        return exit;
    }
}
