namespace MailProxy.Transport.Linux.Reactors;

/// <summary>
/// The queue from which a reactor (a thread that serves connections) gets the kernel's events. Everything except the constructor runs on the reactor's thread.
/// </summary>
internal abstract class KernelQueue : IDisposable
{
    /// <summary>Called once when the reactor's thread has started.</summary>
    public virtual void Begin()
    {
    }

    /// <summary>
    /// Reports each change of the descriptor once (edge-triggered), for both directions. Throws <see cref="System.Net.Sockets.SocketException"/> if the kernel
    /// refuses.
    /// </summary>
    public abstract void Watch(int descriptor, ulong number);

    /// <summary>Stops reporting changes of the descriptor. This call is not needed before Close.</summary>
    public abstract void Unwatch(int descriptor, ulong number);

    /// <summary>Closes a watched descriptor, immediately or before the next wait.</summary>
    public abstract void Close(int descriptor, ulong number);

    /// <summary>Passes each event to the object that it is meant for. If <paramref name="mayBlock"/> is true, first waits until there is an event.</summary>
    public abstract void Wait(bool mayBlock);

    public abstract void Dispose();
}
