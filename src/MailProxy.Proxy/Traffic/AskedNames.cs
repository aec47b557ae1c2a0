using System.Runtime.CompilerServices;

namespace MailProxy.Proxy.Traffic;

/// <summary>
/// The host names that clients have asked for (SNI) before they logged in. It finds those that a new certificate lacks, before the
/// users meet it. Scanners do not log in, so their names are not among them. Thread-safe.
/// </summary>
public sealed class AskedNames(TimeProvider time)
{
    // A user can send any name.
    private const int Most = 10_000;

    // Clients that refuse the certificate stop logging in, so a name must outlast a weekend.
    private static readonly TimeSpan Memory = TimeSpan.FromDays(3);

    private readonly ConcurrentDictionary<string, StrongBox<long>> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly Lock _gate = new();
    private int _count;

    // The names that a certificate has had. Some clients accept one without their name.
    private readonly HashSet<string> _covered = new(StringComparer.OrdinalIgnoreCase);
    private (TlsServerSettings Settings, CertificateChoice Choice)? _current;

    /// <summary>Returns the names that an earlier certificate had, and that none has now. Call this regularly.</summary>
    public IReadOnlyList<string> FindLost(TlsServerSettings settings)
    {
        lock (_gate)
        {
            var earlier = _current?.Choice;
            if (!ReferenceEquals(_current?.Settings, settings))
            {
                _current = (settings, new(settings));
            }

            var lost = new List<string>();
            foreach (var (name, askedAt) in _names)
            {
                if (time.GetElapsedTime(askedAt.Value) > Memory)
                {
                    Forget(name);
                }
                else if (!IsCovered(name, earlier) && _covered.Contains(name) && settings.FindMore?.Invoke(name, time.GetUtcNow()) is null)
                {
                    lost.Add(name);
                }
            }

            lost.Sort(StringComparer.Ordinal);
            return lost;
        }
    }

    /// <param name="at">The time as a timestamp.</param>
    internal void Add(string? name, long at)
    {
        if (name is null)
        {
            return;
        }

        if (_names.TryGetValue(name, out var askedAt))
        {
            askedAt.Value = at;
        }
        else if (_count < Most && _names.TryAdd(name, new(at)))
        {
            Interlocked.Increment(ref _count);
        }
    }

    // The name may have come between the last call and the new certificate.
    private bool IsCovered(string name, CertificateChoice? earlier)
    {
        var isCovered = _current!.Value.Choice.Covers(name);
        if (isCovered || earlier?.Covers(name) == true)
        {
            _covered.Add(name);
        }

        return isCovered;
    }

    private void Forget(string name)
    {
        _names.TryRemove(name, out _);
        _covered.Remove(name);
        Interlocked.Decrement(ref _count);
    }
}
