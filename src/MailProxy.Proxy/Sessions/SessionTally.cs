using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Sessions;

/// <summary>
/// Counts the sessions of one listener and their bytes. There are thousands of sessions a second, but metrics are read rarely. So sessions only add to these
/// counters, and do not each report a measurement.
/// </summary>
internal sealed class SessionTally(string protocol)
{
    // The counters are split into eight stripes, chosen by thread id, because processors that write to the same cache line slow each other down.
    private readonly Stripe[] _stripes = [.. Enumerable.Range(0, 8).Select(_ => new Stripe())];

    private readonly KeyValuePair<string, object?>[][] _phases =
        [.. SessionPhases.All.Select(phase => new[] { Protocol(protocol), new("mailproxy.session.phase", SessionPhases.NameOf(phase)) })];

    public Measurement<long> Active => new(Sum(stripe => Interlocked.Read(ref stripe.Active)), Protocol(protocol));

    public Measurement<long> Received => new(Sum(stripe => Interlocked.Read(ref stripe.Received)), Protocol(protocol), new("network.io.direction", "receive"));

    public Measurement<long> Sent => new(Sum(stripe => Interlocked.Read(ref stripe.Sent)), Protocol(protocol), new("network.io.direction", "transmit"));

    /// <summary>Returns the metric tags for the duration of a phase.</summary>
    public ReadOnlySpan<KeyValuePair<string, object?>> TagsOf(SessionPhase phase) => _phases[(int)phase];

    public void Begin() => Interlocked.Increment(ref Here.Active);

    public void End(long received, long sent)
    {
        var stripe = Here;
        Interlocked.Decrement(ref stripe.Active);
        Interlocked.Add(ref stripe.Received, received);
        Interlocked.Add(ref stripe.Sent, sent);
    }

    private Stripe Here => _stripes[Environment.CurrentManagedThreadId % _stripes.Length];

    private static KeyValuePair<string, object?> Protocol(string name) => new("network.protocol.name", name);

    private long Sum(Func<Stripe, long> read) => _stripes.Sum(read);

    // Padded to 128 bytes to avoid false sharing: a cache line has 64 bytes, and processors load two lines at a time.
    [StructLayout(LayoutKind.Sequential, Size = 128)]
    private sealed class Stripe
    {
        public long Active;
        public long Received;
        public long Sent;
    }
}
