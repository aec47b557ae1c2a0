namespace MailProxy.Transport.Tls.Tickets;

/// <summary>
/// The keys of session tickets. The first key encrypts new tickets, and all keys can decrypt tickets. The keys come from a file that several nodes share, or
/// are random and change automatically. This class is thread-safe. Callers get a copy of a key, so the original can be cleared while they still use the copy.
/// </summary>
public sealed class TicketKeys : IDisposable
{
    // The time for which a random key encrypts new tickets. RFC 9325 3.4 recommends a regular change, for example weekly. 12 hours are longer than the lifetime
    // of a ticket, so a single old key is enough for all valid tickets.
    internal static readonly TimeSpan Rotation = TimeSpan.FromHours(12);

    /// <summary>
    /// The time for which a ticket is valid, as in OpenSSL's default. A client that connects every few minutes can resume its session all day, because it gets
    /// a new ticket each time.
    /// </summary>
    internal static readonly TimeSpan TicketLifetime = TimeSpan.FromHours(2);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private TicketKey[] _keys;
    private bool _isRandom;
    private long _sealingSince;

    private TicketKeys(TicketKey[] keys, TimeProvider time, bool isRandom) =>
        (_keys, _time, _isRandom, _sealingSince) = (keys, time, isRandom, time.GetTimestamp());

    /// <summary>Creates random keys that change automatically. The previous key is kept, so that its tickets stay valid after a change.</summary>
    public static TicketKeys Generate(TimeProvider time) => new([TicketKey.Generate()], time, isRandom: true);

    /// <summary>Reads the keys of a file (see <see cref="TicketKeyFile"/>). Throws <see cref="CertificateFileException"/> if the file is invalid.</summary>
    public static TicketKeys Load(string path) => Load(path, TimeProvider.System);

    internal static TicketKeys Load(string path, TimeProvider time) => new(TicketKeyFile.Read(path), time, isRandom: false);

    /// <summary>Reads the file again. If the file is invalid, throws <see cref="CertificateFileException"/>, and the keys stay the same.</summary>
    internal void Reload(string path)
    {
        var keys = TicketKeyFile.Read(path);
        lock (_gate)
        {
            Clear(_keys);
            (_keys, _isRandom) = (keys, false);
        }
    }

    /// <summary>
    /// Stops using the keys of the file, and uses random keys instead. The file's first key can still decrypt older tickets until the next automatic key
    /// change.
    /// </summary>
    internal void Randomize()
    {
        lock (_gate)
        {
            if (!_isRandom && _keys.Length > 0)
            {
                Clear(_keys.AsSpan(1));
                (_keys, _isRandom, _sealingSince) = ([TicketKey.Generate(), _keys[0]], true, _time.GetTimestamp());
            }
        }
    }

    /// <summary>Copies the key for new tickets. Returns false after <see cref="Dispose"/>. The caller must clear the copy.</summary>
    internal bool TryGetCurrent(Span<byte> record)
    {
        lock (_gate)
        {
            RotateIfDue();
            return _keys.Length > 0 && _keys[0].Record.TryCopyTo(record);
        }
    }

    /// <summary>Copies the key with which a ticket was encrypted, if the key is known. The caller must clear the copy.</summary>
    internal TicketKeyMatch Find(ReadOnlySpan<byte> name, Span<byte> record)
    {
        lock (_gate)
        {
            RotateIfDue();
            for (var i = 0; i < _keys.Length; i++)
            {
                if (TicketKey.NameOf(_keys[i].Record).SequenceEqual(name))
                {
                    _keys[i].Record.CopyTo(record);
                    return i == 0 ? TicketKeyMatch.Current : TicketKeyMatch.Former;
                }
            }

            return TicketKeyMatch.Unknown;
        }
    }

    /// <summary>Clears the keys. After <see cref="Dispose"/> no ticket is encrypted or decrypted.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Clear(_keys);
            _keys = [];
        }
    }

    // The age of a random key is checked each time the keys are used. There is no timer, because it would also replace keys that nobody uses.
    private void RotateIfDue()
    {
        if (!_isRandom || _keys.Length == 0)
        {
            return;
        }

        var age = _time.GetElapsedTime(_sealingSince);
        if (age < Rotation)
        {
            return;
        }

        // The outgoing key is normally kept to decrypt older tickets. After a long idle time, it is too old and is dropped.
        var keepsLast = age < Rotation * 2;
        Clear(_keys.AsSpan(keepsLast ? 1 : 0));
        _keys = keepsLast ? [TicketKey.Generate(), _keys[0]] : [TicketKey.Generate()];
        _sealingSince = _time.GetTimestamp();
    }

    private static void Clear(ReadOnlySpan<TicketKey> keys)
    {
        foreach (var key in keys)
        {
            key.Dispose();
        }
    }
}

internal enum TicketKeyMatch
{
    /// <summary>The key is unknown, so a full handshake is needed.</summary>
    Unknown,

    /// <summary>The key that encrypts new tickets.</summary>
    Current,

    /// <summary>An older key. The session resumes and gets a new ticket.</summary>
    Former,
}
