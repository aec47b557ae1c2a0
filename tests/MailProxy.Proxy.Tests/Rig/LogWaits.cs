using MailProxy.Testing;
using Microsoft.Extensions.Logging;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>Waits for what a node logs shortly after a connection has ended.</summary>
internal static class LogWaits
{
    /// <summary>Waits until a line with this text is logged, and returns it.</summary>
    public static async Task<string> SeeAsync(this RecordingLogger log, string text)
    {
        await Eventually.TrueAsync(
            () => log.Entries.Any(entry => entry.Text.Contains(text, StringComparison.Ordinal)),
            () => $"a line with '{text}' in:\n{string.Join('\n', log.Entries.Select(entry => entry.Text))}");
        return log.Entries.First(entry => entry.Text.Contains(text, StringComparison.Ordinal)).Text;
    }

    /// <summary>Waits until a matching line is logged. The proxy may write a line after the client has got its answer.</summary>
    public static Task SeeAsync(this RecordingLogger log, Func<(LogLevel Level, string Text, Exception? Exception), bool> isWanted) =>
        Eventually.TrueAsync(() => log.Entries.Any(isWanted), () => $"the wanted line in:\n{string.Join('\n', log.Entries.Select(entry => entry.Text))}");
}
