using MailProxy.Nodes.Commands;
using MailProxy.Routing.Consul;

namespace MailProxy.Nodes;

public static class StartFailure
{
    /// <summary>Returns the message for an error that an operator can correct. Returns null for a bug, which needs a stack trace.</summary>
    public static string? Explain(Exception exception) => exception switch
    {
        InvalidConfigurationException => exception.Message,

        // IOException includes ListenFailedException and others whose message tells the operator what to do.
        IOperatorError or CertificateFileException or ConsulException or UnauthorizedAccessException or IOException =>
            $"mailproxy: {exception.Message}",
        _ => null,
    };

    /// <summary>Runs a command and returns its exit code. An error that an operator can correct is printed, and gives 1.</summary>
    public static async Task<int> GuardAsync(Func<Task<int>> command)
    {
        try
        {
            return await command();
        }
        catch (Exception exception) when (Explain(exception) is { } sentence)
        {
            return await CommandOutput.RefuseAsync(sentence);
        }
    }
}
