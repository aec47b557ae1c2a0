namespace MailProxy.Transport.Linux.Reactors;

/// <summary>A synchronization context that runs continuations on a reactor's thread. Sessions use it only if they ask for it.</summary>
internal sealed class ReactorContext(Reactor reactor) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) => reactor.Post(d, state);

    public override SynchronizationContext CreateCopy() => this;
}
