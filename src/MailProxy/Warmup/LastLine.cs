using System.Buffers;
using System.IO.Pipelines;

namespace MailProxy.Warmup;

/// <summary>Waits until the last line of a server's answer has arrived. The last line is recognised by its beginning.</summary>
internal static class LastLine
{
    /// <exception cref="InvalidDataException">The connection was closed.</exception>
    public static async Task WaitAsync(PipeReader input, string beginning, CancellationToken cancellationToken)
    {
        var rest = "";
        while (true)
        {
            var read = await input.ReadAsync(cancellationToken);
            var lines = (rest + Encoding.ASCII.GetString(read.Buffer.ToArray())).Split("\r\n");
            input.AdvanceTo(read.Buffer.End);
            if (lines is [.., var last, ""] && last.StartsWith(beginning, StringComparison.Ordinal))
            {
                return;
            }

            rest = read.IsCompleted ? throw new InvalidDataException($"the connection was closed instead of '{beginning}'") : lines[^1];
        }
    }
}
