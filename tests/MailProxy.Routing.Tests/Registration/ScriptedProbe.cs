using System.Collections.Concurrent;
using MailProxy.Routing.Consul.Registration;

namespace MailProxy.Routing.Tests.Registration;

/// <summary>A fake probe that finds a server only at the addresses that the test names. It records which addresses were probed.</summary>
internal sealed class ScriptedProbe(params string[] answering) : IGreetingProbe
{
    public ConcurrentQueue<string> Asked { get; } = new();

    public Task<bool> AnswersAsync(string host, int port, bool isTls, CancellationToken cancellationToken)
    {
        Asked.Enqueue($"{host}:{port}{(isTls ? " tls" : "")}");
        return Task.FromResult(answering.Contains($"{host}:{port}"));
    }
}
