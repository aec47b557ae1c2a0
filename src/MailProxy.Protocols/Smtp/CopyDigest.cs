using System.Security.Cryptography;

namespace MailProxy.Protocols.Smtp;

/// <summary>
/// Computes a digest that is the same each time a sender repeats a message. The digest is the SHA-256 of the envelope sender, a NUL, and the message. The trace
/// fields at the beginning of the message are left out, because they differ with every attempt.
/// </summary>
public sealed class CopyDigest : IDisposable
{
    // The size of each thread's pool of hash objects. They are reused, because creating one costs as much as hashing a few kilobytes.
    private const int MaxSpare = 32;

    [ThreadStatic]
    private static Stack<IncrementalHash>? _spare;

    private readonly TraceSkipper _skipper = new();
    private IncrementalHash? _hash = _spare?.Count > 0 ? _spare.Pop() : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private bool _isReset;

    /// <param name="sender">The envelope sender without brackets.</param>
    public CopyDigest(string sender)
    {
        Hash.AppendData(Encoding.UTF8.GetBytes(sender));
        Hash.AppendData([0]);
    }

    private IncrementalHash Hash => _hash ?? throw new ObjectDisposedException(nameof(CopyDigest));

    public void Append(ReadOnlySpan<byte> octets)
    {
        _isReset = false;
        var rest = _skipper.Take(octets, out var held);
        Hash.AppendData(held);
        Hash.AppendData(rest);
    }

    /// <summary>Ends the message and returns its digest of 32 octets.</summary>
    public byte[] End()
    {
        Hash.AppendData(_skipper.End());
        _isReset = true;
        return Hash.GetHashAndReset();
    }

    public void Dispose()
    {
        (var hash, _hash) = (_hash, null);
        if (hash is not null && _isReset && (_spare ??= []).Count < MaxSpare)
        {
            _spare.Push(hash);
        }
        else
        {
            hash?.Dispose();
        }
    }
}
