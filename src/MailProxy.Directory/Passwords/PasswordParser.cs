namespace MailProxy.Directory.Passwords;

// stored   = "{" scheme [ "." encoding ] "}" value *" "        (CHAR(n) columns of SQL tables add the blanks at the end)
// encoding = "B64" / "BASE64" / "HEX"          (if none is named, a digest is in base64, and any other value is plain text)

/// <summary>
/// Reads stored passwords in the forms that <c>doveadm pw</c>, <c>slappasswd</c>, 389 Directory Server and Postfixadmin write. Schemes and encodings may be in
/// upper or lower case, as for doveadm and slapd.
/// </summary>
public static class PasswordParser
{
    private const string Accepted =
        "PLAIN, MD5, SMD5, PLAIN-MD5, LDAP-MD5, CRAM-MD5, SHA, SSHA, SHA256, SSHA256, SHA384, SSHA384, SHA512, SSHA512, CRYPT, MD5-CRYPT, SHA256-CRYPT, SHA512-CRYPT, BLF-CRYPT, "
        + "PBKDF2, PBKDF2-SHA1, PBKDF2-SHA256, PBKDF2-SHA512, PBKDF2_SHA256, SCRAM-SHA-1, SCRAM-SHA-256, ARGON2, ARGON2ID, ARGON2I";

    /// <summary>Parses a stored password and validates its whole format, so that a format error is found here and not at a login.</summary>
    /// <param name="error">The text that says what is wrong and what to do. The text contains no part of the stored password except its scheme.</param>
    public static bool TryParse(string stored, [NotNullWhen(true)] out PasswordHash? hash, [NotNullWhen(false)] out string? error)
    {
        hash = null;
        var close = stored.StartsWith('{') ? stored.IndexOf('}', StringComparison.Ordinal) : -1;
        if (close < 0)
        {
            error = "has no scheme; write what 'doveadm pw' or 'slappasswd' print, or {PLAIN} and the password";
            return false;
        }

        var label = stored[1..close].ToUpperInvariant().Split('.', 2);
        var encoding = label.Length == 2 ? label[1] : null;

        // Blanks at the end of a hash are removed. Blanks at the end of a password in clear stay, because they may be part of it.
        var value = IsClear(label[0]) && encoding is null ? stored[(close + 1)..] : stored[(close + 1)..].TrimEnd(' ');
        if (close + 1 + value.Length > PasswordLimits.StoredCharacters)
        {
            error = $"is longer than {PasswordLimits.StoredCharacters} characters";
            return false;
        }

        (hash, error) = (Parse(label[0], encoding, value), null);
        if (hash is not null)
        {
            hash.Identity = hash.IsCheap ? null : BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(stored)));
            return true;
        }

        error = Explain(label[0], value);
        return false;
    }

    /// <summary>True if passwords with this scheme are stored in clear, and not as a hash.</summary>
    internal static bool IsClear(string scheme) => scheme.ToUpperInvariant() is "PLAIN" or "CLEARTEXT" or "CLEAR";

    private static PasswordHash? Parse(string scheme, string? encoding, string value)
    {
        if (scheme == "MD5" && value.StartsWith("$1$", StringComparison.Ordinal))
        {
            // Dovecot uses the name {MD5} for two forms: crypt(3)'s MD5 hash and a plain digest.
            scheme = "MD5-CRYPT";
        }

        if (DigestHash.IsScheme(scheme))
        {
            return DigestHash.TryParse(scheme, encoding, value);
        }

        if (encoding is not null)
        {
            return EncodedText.Decode(value, encoding) is { } octets && EncodedText.TextOf(octets) is { } text ? Parse(scheme, null, text) : null;
        }

        return scheme switch
        {
            _ when IsClear(scheme) => PlainPassword.TryParse(scheme, value),
            "PBKDF2_SHA256" => Pbkdf2Hash.TryParsePacked(scheme, value),
            "PBKDF2" or "PBKDF2-SHA1" or "PBKDF2-SHA256" or "PBKDF2-SHA512" => Pbkdf2Hash.TryParse(scheme, value),
            _ when ScramKeys.IsScheme(scheme) => ScramKeys.TryParse(scheme, value),
            _ when CramMd5Hash.IsScheme(scheme) => CramMd5Hash.TryParse(scheme, value),
            _ when Argon2Hash.IsScheme(scheme) => Argon2Hash.TryParse(scheme, value),

            // PHP writes Argon2 hashes without a {SCHEME} prefix. Many administrators put {CRYPT} before such a hash, although crypt(3) does not support
            // Argon2.
            "CRYPT" when value.StartsWith("$argon2", StringComparison.Ordinal) => Argon2Hash.TryParse("ARGON2", value),
            _ => CryptHash.TryParse(scheme, value),
        };
    }

    private static string Explain(string scheme, string value)
    {
        if (CryptHash.IsScheme(scheme))
        {
            return CryptHash.Explain(scheme, value);
        }

        if (scheme is "PBKDF2" or "PBKDF2-SHA1" or "PBKDF2-SHA256" or "PBKDF2-SHA512" or "PBKDF2_SHA256")
        {
            return $"is not a {{{scheme}}} hash of 1 to {PasswordLimits.Pbkdf2Rounds} rounds as 'doveadm pw' or 'slappasswd' print it";
        }

        if (ScramKeys.IsScheme(scheme))
        {
            return $"is not a {{{scheme}}} value of 1 to {PasswordLimits.Pbkdf2Rounds} rounds as 'doveadm pw' prints it";
        }

        if (Argon2Hash.IsScheme(scheme))
        {
            return $"is not a {{{scheme}}} hash (v=19, m up to {PasswordLimits.Argon2Memory}, t up to {PasswordLimits.Argon2Passes}, p up to {PasswordLimits.Argon2Lanes}) as 'doveadm pw' prints it";
        }

        if (DigestHash.IsScheme(scheme) || CramMd5Hash.IsScheme(scheme) || IsClear(scheme))
        {
            return $"is not a {{{scheme}}} value (cut short? wrong encoding?)";
        }

        // The message does not repeat the text between the braces, because this text may be a part of a password in clear.
        return $"has a scheme that is not known here; known are {Accepted}";
    }
}
