using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Sessions;

/// <summary>
/// Counts the sessions of one listener and their bytes. Metrics are read rarely, and there are thousands of sessions a second, so a session adds its
/// numbers here instead of reporting each of them.
/// </summary>
internal sealed class SessionTally(string protocol)
{
    // Processors that write to one cache line wait for each other, so the threads share eight places.
    private readonly Place[] _places = [.. Enumerable.Range(0, 8).Select(_ => new Place())];

    private readonly KeyValuePair<string, object?>[][] _phases =
        [.. SessionPhases.All.Select(phase => new[] { Protocol(protocol), new("mailproxy.session.phase", SessionPhases.NameOf(phase)) })];

    public Measurement<long> Active => new(Sum(place => Interlocked.Read(ref place.Active)), Protocol(protocol));

    public Measurement<long> Received => new(Sum(place => Interlocked.Read(ref place.Received)), Protocol(protocol), new("network.io.direction", "receive"));

    public Measurement<long> Sent => new(Sum(place => Interlocked.Read(ref place.Sent)), Protocol(protocol), new("network.io.direction", "transmit"));

    /// <summary>The tags of a phase's time.</summary>
    public ReadOnlySpan<KeyValuePair<string, object?>> TagsOf(SessionPhase phase) => _phases[(int)phase];

    public void Begin() => Interlocked.Increment(ref Here.Active);

    public void End(long received, long sent)
    {
        var place = Here;
        Interlocked.Decrement(ref place.Active);
        Interlocked.Add(ref place.Received, received);
        Interlocked.Add(ref place.Sent, sent);
    }

    private Place Here => _places[Environment.CurrentManagedThreadId % _places.Length];

    private static KeyValuePair<string, object?> Protocol(string name) => new("network.protocol.name", name);

    private long Sum(Func<Place, long> read) => _places.Sum(read);

    // A cache line has 64 octets, and processors load two at a time.
    [StructLayout(LayoutKind.Sequential, Size = 128)]
    private sealed class Place
    {
        public long Active;
        public long Received;
        public long Sent;
    }
}
