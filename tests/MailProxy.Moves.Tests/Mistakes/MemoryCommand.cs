using MailProxy.Directory;
using MailProxy.Moves.OldCopies;
using MailProxy.Operations;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Moving;
using MailProxy.Testing.Mistakes;

namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>Runs a command line by the real operation.</summary>
/// <param name="requests">About how many requests it will make. The moments are spread over them.</param>
internal sealed class MemoryCommand(IdleClock clock, Turnstile turnstile, int requests) : ICommand
{
    private readonly StringBuilder _output = new();
    private Task<int> _running = null!;
    private bool _stopsAtStep;

    public void Start(string line, ClusterSettings settings, IDirectoryProvider directory) => _running = RunAsync(line, settings, directory);

    public Task<bool> RunToAsync(int moment)
    {
        turnstile.ClosesAt = requests * moment / 100;
        return ContinueAsync(stopsAtStep: false);
    }

    public Task<bool> RunToNextStepAsync() => ContinueAsync(stopsAtStep: true);

    public async Task<(int Exit, string Output)> RunToEndAsync()
    {
        await ContinueAsync(stopsAtStep: false);
        return (await _running, _output.ToString());
    }

    public Task<string> KillAsync()
    {
        turnstile.Close();
        return Task.FromResult(_output.ToString());
    }

    private static Request Parse(string line)
    {
        var words = line.Split(' ').ToList();
        var operation = OperationTable.All.Last(operation => line.StartsWith($"{operation.Command} ", StringComparison.Ordinal) || line == operation.Command);
        var given = new Dictionary<string, string>();
        var arguments = new Queue<string>(operation.Parameters.Where(one => !one.Word.StartsWith('-')).Select(one => one.Name));
        for (var at = operation.Command.Split(' ').Length; at < words.Count; at++)
        {
            if (!words[at].StartsWith('-'))
            {
                given[arguments.Dequeue()] = words[at];
                continue;
            }

            var option = operation.Parameters.Single(one => one.Word == words[at]);
            given[option.Name] = option.Type == typeof(bool) ? "true" : words[++at];
        }

        var (request, problem) = operation.Bind(parameter => given.TryGetValue(parameter.Name, out var text) ? text.Split(',') : null);
        return problem is null ? request : throw new ArgumentException(problem, nameof(line));
    }

    // The part of 'stores remove' that decides. The rest is in the program, which this project lacks.
    private static async Task<int> CompareStoreAsync(ClusterView cluster, string store, string? users, TextWriter output)
    {
        await using var context = cluster.OpenMoves("operator");
        await context.StartAsync(default);
        var obstacles = await new DiskRelease(context, context.NodeOf(store)!, output).FindObstaclesAsync(users, default);
        obstacles.ForEach(output.WriteLine);
        return obstacles.Count == 0 ? 0 : 1;
    }

    private async Task<bool> ContinueAsync(bool stopsAtStep)
    {
        _stopsAtStep = stopsAtStep;
        turnstile.Open();
        if (!await clock.RunUntilAsync(() => _running.IsCompleted || turnstile.IsClosed))
        {
            throw new TimeoutException($"The command hangs:\n{_output}");
        }

        return !_running.IsCompleted;
    }

    private async Task<int> RunAsync(string line, ClusterSettings settings, IDirectoryProvider directory)
    {
        await using var output = new StringWriter(_output, CultureInfo.InvariantCulture);
        await using var cluster = new ClusterView(new("proxy.json", IsNamed: true), () => settings, new(directory, null!), output) { Time = clock };
        var call = new OperationCall { Operator = "operator", Cluster = cluster, Notes = output, Remarks = output, Report = Print };
        if (line.Split(' ') is ["stores", "remove", var store, .. var option])
        {
            return await CompareStoreAsync(cluster, store, option.LastOrDefault(), output);
        }

        try
        {
            var request = Parse(line);
            var answer = await OperationTable.For(request).RunAsync(call, request);
            Print(answer);
            return answer.ExitCode;
        }
        catch (OperationException refusal)
        {
            _output.AppendLine(refusal.Message);
            return 1;
        }
    }

    private void Print(Answer answer)
    {
        _output.AppendLine(answer.ToText());
        if (_stopsAtStep && answer is MoveAnswer { Value: MoveStepLine })
        {
            turnstile.Close();
        }
    }
}
