namespace MailProxy.Commands;

/// <summary>The option <c>--watch</c>: runs a command again and again, until Ctrl-C ends the process.</summary>
internal static class WatchLoop
{
    public const string Flag = "--watch";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <param name="run">Runs the command once, with a writer for all that it prints.</param>
    public static async Task<int> RunAsync(Terminal? terminal, Func<TextWriter, TextWriter, Task<int>> run)
    {
        while (true)
        {
            // The old answer stays on the screen until the new one is complete.
            await using var text = new StringWriter();
            await run(text, terminal is null ? Console.Error : text);
            if (terminal is not null)
            {
                Terminal.Clear();
                await terminal.WriteLineAsync($"Every {Pause.TotalSeconds:0} s, last at {DateTime.Now:HH:mm:ss}. Ctrl-C ends this.\n");
            }

            await (terminal ?? Console.Out).WriteAsync(text.ToString());
            await Task.Delay(Pause);
        }
    }
}
