namespace MailProxy.Directory.Passwords;

/// <summary>
/// Remembers which password has fitted which stored hash, so that a returning user's slow hash is not computed again. It keeps only digests with a key
/// of this process, and each for less than a day. Thread-safe.
/// </summary>
internal sealed class FittingPasswords : IDisposable
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(23);
    private static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(30);

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly ConcurrentLru<UInt128, long> _fittedAt;
    private readonly TimeProvider _time;
    private readonly ITimer _sweep;

    public FittingPasswords(int capacity, TimeProvider time)
    {
        (_fittedAt, _time) = (new(capacity), time);
        _sweep = time.CreateTimer(_ => Sweep(), null, SweepEvery, SweepEvery);
    }

    /// <summary>It outlasts a reload of the directory's settings.</summary>
    public static FittingPasswords OfProcess { get; } = new(TableSize.AtLeast(100_000), TimeProvider.System);

    public int Count => _fittedAt.Count;

    public bool Has(PasswordHash hash, ReadOnlySpan<byte> password) =>
        hash.Identity is { } identity && _fittedAt.TryGet(DigestOf(identity, password), out var at) && _time.GetElapsedTime(at) < Lifetime;

    public void Add(PasswordHash hash, ReadOnlySpan<byte> password)
    {
        if (hash.Identity is { } identity)
        {
            _fittedAt.AddOrUpdate(DigestOf(identity, password), _time.GetTimestamp());
        }
    }

    public void Dispose() => _sweep.Dispose();

    private UInt128 DigestOf(UInt128 identity, ReadOnlySpan<byte> password)
    {
        Span<byte> octets = stackalloc byte[16 + SHA256.HashSizeInBytes];
        BinaryPrimitives.WriteUInt128LittleEndian(octets, identity);
        SHA256.HashData(password, octets[16..]);
        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, octets, digest);
        CryptographicOperations.ZeroMemory(octets);
        return BinaryPrimitives.ReadUInt128LittleEndian(digest);
    }

    private void Sweep()
    {
        foreach (var entry in _fittedAt.Where(entry => _time.GetElapsedTime(entry.Value) >= Lifetime))
        {
            _fittedAt.TryRemove(entry);
        }
    }
}
