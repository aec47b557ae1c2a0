using System.Diagnostics;

namespace MailProxy.Runtime;

/// <summary>Runs another program, such as one that the operator has named in a setting, without a shell.</summary>
public static class OperatorProgram
{
    // So many characters of each output are kept.
    private const int LongestOutput = 1 << 16;

    // The time to wait for the rest of the output. A process that the program has left behind may keep a pipe open.
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs a program without input.</summary>
    /// <returns>The exit code, and the standard error of a program that failed. The code is null if the program took too long, and was ended.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">The program could not be started.</exception>
    public static async Task<(int? ExitCode, string Errors)> RunAsync(
        string program, IEnumerable<string> arguments, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardError = true, RedirectStandardInput = true, RedirectStandardOutput = true };
        var (code, _, errors) = await RunAsync(start, needsOutput: false, timeout, time, cancellationToken);
        return (code, errors.Trim());
    }

    /// <summary>Runs a program, and returns what it wrote to the redirected outputs. A redirected input is closed.</summary>
    /// <param name="needsOutput">False to return at once, without any output, if the program succeeds.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">The program could not be started.</exception>
    public static async Task<(int? ExitCode, string Output, string Errors)> RunAsync(
        ProcessStartInfo start, bool needsOutput, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(start);
        cancellationToken.ThrowIfCancellationRequested();
        using var limit = new CancellationTokenSource(timeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var process = Process.Start(start)!;
        if (start.RedirectStandardInput)
        {
            process.StandardInput.Close();
        }

        var output = ReadAsync(start.RedirectStandardOutput ? process.StandardOutput : StreamReader.Null, end.Token);
        var errors = ReadAsync(start.RedirectStandardError ? process.StandardError : StreamReader.Null, end.Token);
        Task reading = Task.WhenAll(output, errors);
        try
        {
            await process.WaitForExitAsync(end.Token);
            if (needsOutput || process.ExitCode != 0)
            {
                await reading.WaitAsync(OutputTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            return (null, "", "");
        }
        finally
        {
            await end.CancelAsync();
            await reading;
        }

        return needsOutput || process.ExitCode != 0 ? (process.ExitCode, await output, await errors) : (0, "", "");
    }

    // Reads to the end, so that the program never waits for a full pipe.
    private static async Task<string> ReadAsync(StreamReader output, CancellationToken end)
    {
        var text = new System.Text.StringBuilder();
        var piece = new char[1024];
        try
        {
            while (await output.ReadAsync(piece, end) is > 0 and var read)
            {
                text.Append(piece, 0, Math.Min(read, LongestOutput - text.Length));
            }
        }
        catch (OperationCanceledException)
        {
            // The text so far is the result.
        }

        return text.ToString();
    }
}
