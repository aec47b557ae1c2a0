using MailProxy.Store.Engine;
using MailProxy.Store.Mime;

namespace MailProxy.Store.KillTarget;

/// <summary>An analyzer that does nothing, because these tests do not need the MIME structure.</summary>
public sealed class NoAnalyzer : IMessageAnalyzer
{
    public ValueTask<MessageStructure> AnalyzeAsync(Stream content, CancellationToken cancellationToken)
        => ValueTask.FromResult(new MessageStructure([], [], []));
}
