using System.Net.ServerSentEvents;

namespace MailProxy.Operations.Admin;

/// <summary>Runs an operator's command at a node, and writes its output. If the command is a job and its node goes, others are asked for the rest.</summary>
public sealed class RemoteCommand(AdminClient client, AdminCommand command, TextWriter output, TextWriter errors, TimeProvider time)
{
    private const string Path = "/api/v1/commands";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    // Long enough for a scheduler to start the only operations node again.
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromMinutes(3);

    private RemoteJob? _job;
    private int? _exit;
    private bool _isHandedOver;
    private bool _hasAnswered;

    /// <summary>Returns the command's exit code, or null if it is not known. The reason has then been written.</summary>
    public async Task<int?> RunAsync(Uri node, CancellationToken stop)
    {
        var first = new RemoteNode(node, CertificateName: null);
        var problem = await client.SendCommandAsync(first, Path, command with { FollowsJob = true }, TakeAsync, stop);
        if (_exit is null && _job is { } job)
        {
            await errors.WriteLineAsync($"{(problem is null ? "" : $"{problem.TrimEnd('.')}. ")}Following job {job.Id} at another node.");
            problem = await FollowAsync(job.Id, [.. job.Nodes, first], stop);
        }

        if (_exit is null)
        {
            await errors.WriteLineAsync(problem);
        }

        return _exit;
    }

    // This path never begins a command, so no node repeats what has ended.
    private async Task<string?> FollowAsync(string job, RemoteNode[] nodes, CancellationToken stop)
    {
        var heard = time.GetTimestamp();
        string? problem = null;
        for (var next = 0; time.GetElapsedTime(heard) < SearchTimeout; next++)
        {
            (_isHandedOver, _hasAnswered) = (false, false);
            var path = $"{Path}/{Uri.EscapeDataString(job)}";
            problem = await client.SendCommandAsync(nodes[next % nodes.Length], path, command with { FollowsJob = true }, TakeAsync, stop);
            if (_exit is not null)
            {
                return null;
            }

            heard = _hasAnswered ? time.GetTimestamp() : heard;
            await Task.Delay(RetryPause, time, stop);
        }

        return $"No node tells how job {job} goes on ({problem}). Ask later: mailproxy jobs follow {job}";
    }

    private async Task TakeAsync(SseItem<string> item)
    {
        _hasAnswered = true;
        switch (item.EventType)
        {
            case AdminCommandEvents.Job:
                _job = JsonSerializer.Deserialize(item.Data, AdminJson.Default.RemoteJob);
                break;
            case AdminCommandEvents.Handover:
                _isHandedOver = _job is not null;
                break;
            case AdminCommandEvents.Exit:
                _exit = _isHandedOver ? null : int.Parse(item.Data, CultureInfo.InvariantCulture);
                break;
            default:
                await (item.EventType == AdminCommandEvents.Out ? output : errors).WriteAsync(JsonSerializer.Deserialize(item.Data, AdminJson.Default.String));
                break;
        }
    }
}

/// <summary>The data of <see cref="AdminCommandEvents.Job"/>.</summary>
/// <param name="Nodes">The other nodes that can tell how the job goes on.</param>
public sealed record RemoteJob(string Id, IReadOnlyList<RemoteNode> Nodes)
{
    public string ToJson() => JsonSerializer.Serialize(this, AdminJson.Default.RemoteJob);
}

/// <param name="CertificateName">The name for which its certificate must be valid. Null for the host of the URL.</param>
public sealed record RemoteNode(Uri Url, string? CertificateName);
