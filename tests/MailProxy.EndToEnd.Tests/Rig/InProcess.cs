using System.Text;
using MailProxy.Commands;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Runs the program's commands in this process. Other code still uses the real console.</summary>
internal static class InProcess
{
    private static readonly AsyncLocal<Streams?> Current = new();

    static InProcess()
    {
        Console.SetIn(new Input(Console.In));
        Console.SetOut(new Output(Console.Out, isStandard: true));
        Console.SetError(new Output(Console.Error, isStandard: false));
    }

    public static Task<Result> RunAsync(params string[] arguments) => InvokeAsync(TextReader.Null, arguments);

    /// <summary>Runs a command with one line as its standard input.</summary>
    public static async Task<Result> PipeAsync(string line, params string[] arguments)
    {
        Assert.SkipUnless(Console.IsInputRedirected, "would ask for a password at the terminal: use tests/run");
        using var input = new StringReader(line + "\n");
        return await InvokeAsync(input, arguments);
    }

    private static async Task<Result> InvokeAsync(TextReader input, string[] arguments)
    {
        var streams = new Streams(input, new StringBuilder(), new StringBuilder());
        Current.Value = streams;
        var command = MailProxyCommand.Create(new RemoteOptions()).Parse(arguments);
        var exit = await command.InvokeAsync(new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false });
        lock (streams)
        {
            return new(exit, streams.All.ToString().TrimEnd('\n'), streams.Standard.ToString().TrimEnd('\n'));
        }
    }

    /// <param name="Output">Standard output and standard error, in the order of their writing.</param>
    public sealed record Result(int Exit, string Output, string StandardOutput);

    private sealed record Streams(TextReader Input, StringBuilder All, StringBuilder Standard);

    private sealed class Input(TextReader console) : TextReader
    {
        public override int Peek() => (Current.Value?.Input ?? console).Peek();

        public override int Read() => (Current.Value?.Input ?? console).Read();
    }

    private sealed class Output(TextWriter console, bool isStandard) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(string? value)
        {
            if (Current.Value is not { } streams)
            {
                console.Write(value);
                return;
            }

            lock (streams)
            {
                streams.All.Append(value);
                if (isStandard)
                {
                    streams.Standard.Append(value);
                }
            }
        }
    }
}
