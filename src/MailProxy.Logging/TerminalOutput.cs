namespace MailProxy.Logging;

/// <summary>Writes to a terminal, with the colours of Serilog's console output.</summary>
internal sealed class TerminalOutput(ILogEventSink console) : ILogOutput
{
    public void Add(LogEvent line) => console.Emit(line);

    public string? Flush() => null;
}
