namespace MailProxy.Directory.Passwords;

/// <summary>
/// Keeps a sample of real users' password hashes, against timing attacks. If an unknown user logs in, the password is compared with one of these hashes, so
/// that the refusal takes as long as for a wrong password. This class is for directories that cannot list all their users.
/// </summary>
internal sealed class LearntDecoys
{
    /// <summary>
    /// The number of hashes in the sample. Most directories use only a few password schemes. So 64 hashes are enough to have about the same mix of schemes as
    /// the whole directory.
    /// </summary>
    private const int Places = 64;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly PasswordHash?[] _hashes = new PasswordHash?[Places];

    /// <summary>Adds a user's hash to the sample. The name selects a slot in the sample. If that slot is already taken, nothing changes.</summary>
    public void Learn(string name, PasswordHash hash) => Interlocked.CompareExchange(ref _hashes[PlaceOf(name)], hash, null);

    /// <summary>
    /// Returns a decoy hash for an unknown name. The client's password is compared with this hash. Once the sample is full, a name always gets the same hash.
    /// </summary>
    public PasswordHash For(string name)
    {
        var start = PlaceOf(name);
        for (var step = 0; step < Places; step++)
        {
            if (Volatile.Read(ref _hashes[(start + step) % Places]) is { } hash)
            {
                return hash;
            }
        }

        return DefaultDecoy.Value;
    }

    // The slot depends on a secret key, so that an attacker cannot find out which names share a slot.
    private int PlaceOf(string name) =>
        (int)(BitConverter.ToUInt32(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(name.ToLowerInvariant()))) % Places);
}
