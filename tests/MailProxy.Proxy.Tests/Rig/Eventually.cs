using System.Diagnostics;
using MailProxy.Testing;
using Microsoft.Extensions.Logging;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>Waits for what a node does shortly after a connection has ended.</summary>
internal static class Eventually
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Waits until a line with this text is logged, and returns it.</summary>
    public static async Task<string> SeeAsync(this RecordingLogger log, string text)
    {
        await TrueAsync(
            () => log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal)),
            $"a line with '{text}' in:\n{string.Join('\n', log.Entries.Select(entry => entry.Text))}");
        return log.Entries.First(entry => entry.Text.Contains(text, StringComparison.Ordinal)).Text;
    }

    /// <summary>Waits until a matching line is logged. The proxy may write a line after the client has got its answer.</summary>
    public static Task SeeAsync(this RecordingLogger log, Func<(LogLevel Level, string Text, Exception? Exception), bool> isWanted) =>
        TrueAsync(() => log.Entries.Any(isWanted), $"the wanted line in:\n{string.Join('\n', log.Entries.Select(entry => entry.Text))}");

    /// <summary>Waits until a condition is true.</summary>
    public static async Task TrueAsync(Func<bool> holds, string what)
    {
        var began = Stopwatch.GetTimestamp();
        while (!holds())
        {
            if (Stopwatch.GetElapsedTime(began) > Patience)
            {
                throw new DialogueException($"Not within {Patience}: {what}");
            }

            await Beat.WaitAsync(5);
        }
    }
}
