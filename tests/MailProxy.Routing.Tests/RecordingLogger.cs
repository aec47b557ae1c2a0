using MailProxy.Testing;
using Microsoft.Extensions.Logging;

namespace MailProxy.Routing.Tests;

/// <summary>Keeps what was logged, also as the factory of all loggers.</summary>
internal sealed class RecordingLogger : Testing.RecordingLogger, ILoggerFactory
{
    public IReadOnlyList<string> Warnings => At(LogLevel.Warning);

    public Task WaitForWarningAsync(string part) => WaitForAsync(LogLevel.Warning, part);

    public Task WaitForInformationAsync(string part) => WaitForAsync(LogLevel.Information, part);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }

    private Task WaitForAsync(LogLevel level, string part) => Eventually.TrueAsync(() => At(level).Any(text => text.Contains(part, StringComparison.Ordinal)));
}
