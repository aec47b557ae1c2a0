namespace MailProxy.Directory.Scram;

/// <summary>
/// Prepares a password for SCRAM in the same way as the client (SASLprep, RFC 4013 2.1). All kinds of blanks become spaces, and invisible characters are
/// removed. The password is not normalized (RFC 4013 2.2), because .NET needs the library ICU for that. So a stored password must already be in the Unicode
/// form NFKC. Characters that SASLprep forbids are accepted.
/// </summary>
internal static class SaslPrep
{
    // The invisible characters that are removed. RFC 3454 B.1 lists these characters as "commonly mapped to nothing".
    private static readonly char[] Unseen = ['\u00AD', '\u034F', '\u1806', '\u180B', '\u180C', '\u180D', '\u200B', '\u200C', '\u200D', '\u2060', '\uFEFF'];

    /// <summary>Returns the prepared password. The caller must wipe the result from memory.</summary>
    public static byte[] Prepare(ReadOnlySpan<byte> password)
    {
        if (Ascii.IsValid(password))
        {
            return password.ToArray();
        }

        var characters = new char[Encoding.UTF8.GetCharCount(password)];
        var length = 0;
        foreach (var character in Encoding.UTF8.GetString(password))
        {
            if (Array.IndexOf(Unseen, character) < 0 && character is not (>= '\uFE00' and <= '\uFE0F'))
            {
                // The blanks in RFC 3454 C.1.2 become spaces.
                characters[length++] = character is '\u00A0' or '\u1680' or (>= '\u2000' and <= '\u200A') or '\u202F' or '\u205F' or '\u3000' ? ' ' : character;
            }
        }

        var prepared = Encoding.UTF8.GetBytes(characters, 0, length);
        CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(characters.AsSpan()));
        return prepared;
    }
}
