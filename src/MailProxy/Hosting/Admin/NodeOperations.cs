using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Status;

namespace MailProxy.Hosting.Admin;

/// <summary>Runs operations in this process, with the parts of this node. Logs each operation that changes something.</summary>
/// <param name="file">The node's configuration file. Some answers name it.</param>
/// <param name="running">
/// Returns the configuration in use. The file may differ from it, because the file may have errors or changes that need a restart.
/// </param>
[SuppressMessage("Reliability", "CA1001", Justification = "A token source without a timer has nothing to dispose, and a late command still reads its token.")]
internal sealed class NodeOperations(string file, Func<ProxyConfig> running, RunningParts parts, AuditLog audit, TimeProvider time)
{
    // A short change goes on when its client leaves, for example to another page of the console. Half a lock is worse than a whole one.
    private static readonly TimeSpan ChangeGrace = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<Task, bool> _running = new();
    private readonly CancellationTokenSource _finish = new();
    private readonly CancellationTokenSource _stop = new();
    private Operations.Stores.KnownRooms? _rooms;
    private ClusterProblems? _problems;

    /// <summary>Returns the reason why a client with this role may not ask for this, or null.</summary>
    public static string? Refusal(Request request, AdminRole role)
    {
        var operation = OperationTable.For(request);
        if (!operation.IsAudited(request) || role >= operation.LeastRole)
        {
            return null;
        }

        var effect = operation.Effect == Effect.ShowsMail ? "shows who writes to whom" : "changes something";
        return role == AdminRole.Support
            ? $"this token is for support, and this '{operation.Command}' needs more: ask an operator with the right to change"
            : $"this token may only look, and '{operation.Command}' {effect}: use the one in Admin:TokenFile, or your own with the right to change";
    }

    /// <summary>Runs an operation that <see cref="Refusal"/> has allowed.</summary>
    /// <param name="hangUp">Cancelled when the client has disconnected. An operation that is no job then ends as after Ctrl-C.</param>
    /// <exception cref="OperationException">The operation was refused, has failed, or was interrupted.</exception>
    public Task<Answer> RunAsync(Request request, ApiCaller caller, CancellationToken hangUp)
    {
        var operation = OperationTable.For(request);
        var result = new TaskCompletionSource<Answer>(TaskCreationOptions.RunContinuationsAsynchronously);
        var work = Task.Run(() => RunAndAuditAsync(operation, request, caller, result, hangUp), CancellationToken.None);
        _running[work] = true;
        _ = work.ContinueWith(done => _running.TryRemove(done, out _), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        return result.Task;
    }

    /// <summary>Begins to take up dead nodes' jobs, to delete old set-aside files, to search for mail, and to offer the cluster's metrics.</summary>
    public void Start(ILogger logger)
    {
        _rooms = new(() => Open(TextWriter.Null), time);
        _problems = new(() => Open(TextWriter.Null), time, _finish.Token);
        _running[Task.Run(() => new JobWatch(() => Open(TextWriter.Null), logger, time).RunAsync(_finish.Token))] = true;
        var setAside = new Operations.OldCopies.SetAsideWatch(Open, () => running().Admin.SetAsideKeep, logger, time);
        _running[Task.Run(() => setAside.RunAsync(_finish.Token))] = true;
        var searches = new Operations.Locating.SearchWatch(Open, () => (running().Admin.LocateEvery, running().Admin.LocateRate), logger, time);
        _running[Task.Run(() => searches.RunAsync(_finish.Token))] = true;
    }

    /// <summary>Tells running commands to start no new work.</summary>
    public void Finish() => _finish.Cancel();

    /// <summary>Lets running commands finish the work that they have started. Cancels the commands when the time limit is reached.</summary>
    public async Task EndAsync(TimeSpan limit)
    {
        _rooms?.Dispose();
        _problems?.Dispose();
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

    // The client gets the result before the audit line is written, because that line may wait for the new state.
    private async Task RunAndAuditAsync(Operation operation, Request request, ApiCaller caller, TaskCompletionSource<Answer> result, CancellationToken hangUp)
    {
        var (isAudited, before, exit) = (operation.IsAudited(request), (string?)null, 1);
        Answer? last = null;
        var reporting = caller with { Report = report => caller.Report(last = report) };

        // When the node stops, a running "user move" is allowed to finish, because it takes only seconds. Other commands are told at once to start no new work.
        var ending = operation.Interruption == Interruption.StopsMove ? _stop.Token : _finish.Token;
        using var left = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        var isShortChange = isAudited && operation is { Effect: Effect.Changes, IsJob: false };
        using var leaving = hangUp.Register(() => left.CancelAfter(isShortChange ? ChangeGrace : TimeSpan.Zero));
        bool IsInterrupted() => ending.IsCancellationRequested || (left.IsCancellationRequested && !operation.IsJob);
        string told;
        try
        {
            before = isAudited ? await audit.LookAsync(operation, request) : null;
            if (isAudited && operation.IsJob)
            {
                await audit.BeginAsync(operation, request, caller);
            }

            var answer = await CallAsync(operation, request, reporting, ending, left.Token);
            (exit, told) = (answer.ExitCode, isAudited ? AuditResult.Of(answer, last, IsInterrupted()) : "");
            result.SetResult(answer);
        }
        catch (Exception exception)
        {
            var failure = exception as OperationException ?? new OperationException(exception.Message, exception);
            (exit, told) = (failure.ExitCode, AuditResult.Of(failure, IsInterrupted()));
            result.SetException(failure);
        }

        if (isAudited)
        {
            await audit.WriteAsync(operation, request, caller, before, exit, told);
        }
    }

    private async Task<Answer> CallAsync(Operation operation, Request request, ApiCaller caller, CancellationToken ending, CancellationToken hangUp)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(hangUp, ending);
        await using var cluster = Open(caller.Notes);
        var call = new OperationCall
        {
            Operator = caller.Name,
            Cluster = cluster,
            Zone = caller.Zone,
            IsReader = caller.Role == AdminRole.Reader,
            Report = caller.Report,
            Notes = caller.Notes,
            Remarks = caller.Remarks,
            ReadPassword = _ => caller.Input.Length == 0 ? null : Encoding.UTF8.GetBytes(caller.Input.Split('\r', '\n')[0]),
            Client = caller.SendEvent is { } send ? new(job => TellJobAsync(job, cluster, send, ending), () => send(AdminCommandEvents.Handover, "{}")) : null,
            Stop = either.Token,
        };
        return operation.IsJob && !request.OnlyLooks
            ? await JobRunner.BeginAsync(operation, request, call with { Stop = ending }, time, hangUp) : await operation.RunAsync(call, request);
    }

    // The client sends its token to these nodes, and a proxy can write any address into Consul. So with separate rights, only an operations node's
    // certificate will do.
    private async Task TellJobAsync(string job, ClusterView cluster, Action<string, string> send, CancellationToken stop)
    {
        var admin = running().Admin;
        var isSeparate = admin.TrustedOperators.Count > 0;
        List<string?> names = isSeparate ? [.. admin.TrustedOperators] : [admin.PeerName.Length > 0 ? admin.PeerName : null];
        var nodes =
            from proxy in await cluster.Proxies.ListAsync(stop)
            where proxy.Admin is not null && proxy.Node != cluster.Settings.Own.Node && (proxy.ServesNobody || !isSeparate)
            orderby proxy.ServesNobody descending
            from name in names
            select new RemoteNode(proxy.Admin!, name);
        send(AdminCommandEvents.Job, new RemoteJob(job, [.. nodes]).ToJson());
    }

    private ClusterView Open(TextWriter notes) =>
        new(new ConfigurationFile(file, IsNamed: true), () => ClusterConfiguration.Of(running(), file), parts with { Rooms = _rooms }, notes)
        {
            Time = time,
        };
}
