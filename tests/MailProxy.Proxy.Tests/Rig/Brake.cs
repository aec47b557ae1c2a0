using System.Diagnostics;
using MailProxy.Testing;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>Makes a store read slowly.</summary>
internal sealed class Brake(int octetsPerSecond)
{
    private long _since;
    private long _before;

    /// <summary>For <see cref="CountingStore.Brake"/>.</summary>
    public async ValueTask WaitAsync(long octets, CancellationToken cancellationToken)
    {
        // A smaller count than at the last call means that a new message has begun.
        _since = octets < _before || _since == 0 ? Stopwatch.GetTimestamp() : _since;
        _before = octets;
        while (Stopwatch.GetElapsedTime(_since).TotalSeconds < (double)octets / octetsPerSecond)
        {
            await Pace.PauseAsync(10, cancellationToken);
        }
    }
}
