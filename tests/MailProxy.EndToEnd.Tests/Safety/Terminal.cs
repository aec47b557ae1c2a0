using System.Text;
using MailProxy.Commands;

namespace MailProxy.EndToEnd.Tests.Safety;

/// <summary>Runs the program's commands in this process. What other code prints goes to the real console.</summary>
internal sealed class Terminal(TextWriter console) : TextWriter
{
    private static readonly AsyncLocal<TextWriter?> Capture = new();

    static Terminal()
    {
        Console.SetOut(new Terminal(Console.Out));
        Console.SetError(new Terminal(Console.Error));
    }

    public override Encoding Encoding => console.Encoding;

    public static async Task<(int Exit, string Output)> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        Capture.Value = output;
        var command = MailProxyCommand.Create(new RemoteOptions()).Parse(arguments);
        var exit = await command.InvokeAsync(
            new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false });
        return (exit, output.ToString());
    }

    public override void Write(char value) => (Capture.Value ?? console).Write(value);

    public override void Write(string? value) => (Capture.Value ?? console).Write(value);
}
