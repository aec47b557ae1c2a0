namespace MailProxy.Directory.Homes;

/// <summary>Lets the operator's program write homes. The command line is <c>PROGRAM USER HOME OLD</c>.</summary>
internal sealed class CommandHomes(string program, TimeProvider time) : IHomeWriter
{
    private const int AtOnce = 8;
    private const int LongestReason = 300;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public Task CheckAsync(CancellationToken stop) =>
        OperatingSystem.IsWindows() || (File.GetUnixFileMode(program) & (UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) != 0
            ? Task.CompletedTask : throw new IOException($"{program} is not executable");

    public async Task<IReadOnlyDictionary<string, string>> WriteAsync(IReadOnlyList<HomeChange> changes, CancellationToken stop)
    {
        var refused = new ConcurrentDictionary<string, string>();
        try
        {
            await Parallel.ForEachAsync(changes, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stop }, async (change, cancel) =>
            {
                var (code, errors) = await OperatorProgram.RunAsync(program, [change.User, change.Home, change.Old ?? ""], Patience, time, cancel);
                if (code != 0)
                {
                    refused[change.User] = code is null ? throw new IOException($"{program} took more than {Patience.TotalSeconds:0} s")
                        : $"{program} ended with {code}: {ControlCharacters.Escape(errors[..Math.Min(errors.Length, LongestReason)])}";
                }
            });
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            throw new IOException($"{program} could not be started: {exception.Message}", exception);
        }

        return refused;
    }
}
