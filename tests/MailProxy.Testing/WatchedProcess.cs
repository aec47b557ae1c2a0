using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;

namespace MailProxy.Testing;

/// <summary>A server that runs as a separate process. Its output is read as it arrives, and is part of each failure.</summary>
public class WatchedProcess : IAsyncDisposable
{
    private const int LinesInFailure = 200;

    // This timeout is reached only if something hangs, or if other builds overload the machine. Moving fifty users took 17 s at a load average of 19, and more
    // than a minute at a load average of 70.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly ConcurrentQueue<string> _standardOutput = new();
    private readonly List<(Predicate<string> IsWanted, TaskCompletionSource<string> Seen)> _waiting = [];
    private readonly Lock _lock = new();

    /// <summary>Starts the process.</summary>
    public WatchedProcess(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) =>
        {
            _standardOutput.Enqueue(line.Data ?? "");
            OnLine(line.Data);
        };
        _process.ErrorDataReceived += (_, line) => OnLine(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The process id.</summary>
    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>All lines that the process has written so far. Standard output and standard error are mixed in any order.</summary>
    public string Output => string.Join('\n', _lines);

    /// <summary>For exact comparisons. On a busy machine, standard error also has notes about long waits.</summary>
    public string StandardOutput => string.Join('\n', _standardOutput).TrimEnd('\n');

    /// <summary>The process's standard output, parsed as JSON. Standard error is left out.</summary>
    public JsonNode Json => JsonNode.Parse(StandardOutput)!;

    /// <summary>The user and system CPU time that the process has used.</summary>
    public TimeSpan CpuTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>Counts the lines so far that contain this text.</summary>
    public int CountOf(string text) => _lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Returns the first line that contains this text, and waits for it if necessary.</summary>
    public Task<string> SeeAsync(string text) => SeeAsync(line => line.Contains(text, StringComparison.Ordinal), text);

    /// <summary>Waits until two lines contain this text.</summary>
    public Task<string> SeeTwiceAsync(string text)
    {
        // CountOf already includes the line that is being tested.
        return SeeAsync(line => line.Contains(text, StringComparison.Ordinal) && CountOf(text) > 1, text);
    }

    /// <summary>Waits until the process exits, and returns its exit code.</summary>
    public Task<int> ExitAsync() => ExitAsync(Patience);

    /// <summary>Waits for the exit code with the given timeout.</summary>
    public async Task<int> ExitAsync(TimeSpan patience)
    {
        await WithinAsync(_process.WaitForExitAsync(), patience, "end");
        return _process.ExitCode;
    }

    /// <summary>Waits until the server is ready. Fails at once if it ends, and kills it if it is not ready in time.</summary>
    public async Task ReadyAsync(Func<Task<bool>> isReady)
    {
        try
        {
            await Eventually.TrueAsync(
                async () => HasExited || await isReady(), () => Failure("is not ready"), everyMilliseconds: 50);
        }
        catch (TimeoutException)
        {
            await KillAsync();
            throw;
        }

        if (HasExited)
        {
            var exitCode = await ExitAsync();
            throw new InvalidOperationException(Failure($"ended with {exitCode} before it was ready"));
        }
    }

    public Task ListensAsync(EndPoint address) => ReadyAsync(() => Eventually.AcceptsAsync(address));

    public Task ListensAsync(int port) => ListensAsync(new IPEndPoint(IPAddress.Loopback, port));

    /// <summary>Runs a program that prepares a server, and fails if the program does.</summary>
    public static async Task RunAsync(ProcessStartInfo start)
    {
        await using var process = new WatchedProcess(start);
        var exitCode = await process.ExitAsync(TimeSpan.FromMinutes(10));
        if (exitCode != 0)
        {
            throw new InvalidOperationException(process.Failure($"ended with {exitCode}"));
        }
    }

    /// <summary>Closes the process's standard input, which must have been redirected.</summary>
    protected void EndInput() => _process.StandardInput.Close();

    /// <summary>Sends SIGINT, like Ctrl-C.</summary>
    public void Interrupt() => Signals.Send(Id, Signals.Interrupt);

    /// <summary>Sends SIGHUP.</summary>
    public void HangUp() => Signals.Send(Id, Signals.HangUp);

    /// <summary>Sends SIGSTOP (Linux). The process does nothing until <see cref="Thaw"/>, and its connections stay open.</summary>
    public void Freeze() => Signals.Freeze(Id);

    /// <summary>Sends SIGCONT (Linux).</summary>
    public void Thaw() => Signals.Send(Id, Signals.Continue);

    /// <summary>Kills the process and its children with SIGKILL, without any chance to clean up, and waits for all of them.</summary>
    public async Task KillAsync()
    {
        await _process.KillTreeAsync();
        await ExitAsync();
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }

    private async Task<string> SeeAsync(Predicate<string> isWanted, string what)
    {
        var seen = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_lines.FirstOrDefault(line => isWanted(line)) is { } line)
            {
                return line;
            }

            _waiting.Add((isWanted, seen));
        }

        await WithinAsync(Task.WhenAny(seen.Task, _process.WaitForExitAsync()), Patience, $"say '{what}'");
        if (!seen.Task.IsCompleted)
        {
            throw new InvalidOperationException(Failure($"ended with {_process.ExitCode} before it said '{what}'"));
        }

        return await seen.Task;
    }

    private async Task WithinAsync(Task awaited, TimeSpan patience, string what)
    {
        try
        {
            await awaited.WaitAsync(patience);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException(Failure($"did not {what} within {patience}"));
        }
    }

    private string Failure(string what) =>
        $"{Path.GetFileName(_process.StartInfo.FileName)} {what}:\n{string.Join('\n', _lines.TakeLast(LinesInFailure))}";

    private void OnLine(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_lock)
        {
            _lines.Enqueue(line);
            foreach (var (_, seen) in _waiting.Where(entry => entry.IsWanted(line)))
            {
                seen.TrySetResult(line);
            }
        }
    }
}
