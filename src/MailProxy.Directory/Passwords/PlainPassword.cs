using System.Numerics;

namespace MailProxy.Directory.Passwords;

/// <summary>
/// A password that the directory stores in clear. In memory the password is masked with random octets. For SCRAM, CRAM-MD5 and APOP, which need the password
/// itself, the object also keeps an encrypted copy. The time of a comparison does not depend on the stored password, and so does not reveal its length.
/// </summary>
internal sealed class PlainPassword : PasswordHash
{
    private static readonly Secret SealingKey = new(RandomNumberGenerator.GetBytes(32));

    // Every password is padded to at least this many octets, so that a memory dump does not reveal how short a password is. The number must be a power of two.
    private const int LeastPlaces = 64;

    private readonly byte[] _pad;
    private readonly byte[] _padded;
    private readonly int _length;
    private readonly SealedSecret _sealed;

    private PlainPassword(string scheme, byte[] octets)
        : base(scheme)
    {
        _length = octets.Length;
        _pad = RandomNumberGenerator.GetBytes((int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(octets.Length, LeastPlaces)));
        _padded = [.. _pad];
        for (var i = 0; i < octets.Length; i++)
        {
            _padded[i] ^= octets[i];
        }

        _sealed = SealedSecret.Seal(octets, SealingKey);
    }

    /// <returns>Null if the password is empty. Somebody may have forgotten to write the value, and an empty password must not open an account.</returns>
    public static PlainPassword? TryParse(string scheme, string value) =>
        value.Length == 0 ? null : new PlainPassword(scheme, Encoding.UTF8.GetBytes(value));

    /// <summary>Returns a copy of the password, which the caller must dispose.</summary>
    public Secret Open() => _sealed.Open(SealingKey);

    /// <summary>Derives the user's SCRAM keys from the password, with the salt and the rounds that were sent to the client.</summary>
    public ScramKeys KeysFor(string scheme, ScramParameters shown)
    {
        using var password = Open();
        var prepared = SaslPrep.Prepare(password.Octets.Span);
        var keys = ScramKeys.Derive(scheme, prepared, shown.Salt.Span, shown.Rounds);
        CryptographicOperations.ZeroMemory(prepared);
        return keys;
    }

    internal override bool IsCheap => true;

    // The compiler must not optimise this method, because the time of a comparison could then reveal how much of the password is right.
    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private protected override bool Matches(ReadOnlySpan<byte> password)
    {
        var difference = password.Length ^ _length;
        for (var i = 0; i < password.Length; i++)
        {
            var place = i & (_pad.Length - 1);
            difference |= password[i] ^ _padded[place] ^ _pad[place];
        }

        return difference == 0;
    }
}
