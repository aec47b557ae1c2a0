namespace MailProxy.Transport.Linux.Splice;

/// <summary>
/// The unused pipes of a reactor (a thread that serves connections). Two joined connections need a pipe only during a large transfer. This class is not
/// thread-safe.
/// </summary>
internal sealed class PipePool : IDisposable
{
    // The maximum number of unused pipes that are kept. A reactor rarely has more than 32 large transfers at the same time.
    private const int MaxKept = 32;

    private readonly Stack<SplicePipe> _free = new();

    /// <summary>The number of pipes in use. Any thread may read this property.</summary>
    public int Rented { get; private set; }

    /// <summary>The number of unused pipes. Any thread may read this property.</summary>
    public int Kept => _free.Count;

    /// <summary>Returns a pipe, or null if descriptors ran out. Without a pipe, the caller copies the data through memory.</summary>
    public SplicePipe? TryRent()
    {
        if (_free.TryPop(out var pipe))
        {
            Rented++;
            return pipe;
        }

        try
        {
            pipe = new SplicePipe();
            if (pipe.ReadEnd >= DescriptorCeiling.Outgoing)
            {
                pipe.Dispose();
                return null;
            }

            Rented++;
            return pipe;
        }
        catch (System.Net.Sockets.SocketException)
        {
            // Nothing is logged here, because the class Acceptor logs the shortage of descriptors. A running transfer can go on without a pipe.
            return null;
        }
    }

    /// <summary>Takes a pipe back. A pipe that still contains data is closed.</summary>
    public void Return(SplicePipe pipe)
    {
        Rented--;
        if (pipe.Filled == 0 && _free.Count < MaxKept)
        {
            _free.Push(pipe);
        }
        else
        {
            pipe.Dispose();
        }
    }

    public void Dispose()
    {
        while (_free.TryPop(out var pipe))
        {
            pipe.Dispose();
        }
    }
}
