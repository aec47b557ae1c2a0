namespace MailProxy.Directory.Passwords;

/// <summary>Recognises the hashes of crypt(5) that MailProxy accepts. Hashes that take too long to compute are not accepted.</summary>
internal static partial class CryptSetting
{
    /// <summary>Returns the method of a hash, or Unknown if the hash has a wrong form or costs more than <see cref="PasswordLimits"/> allows.</summary>
    public static CryptMethod Recognize(string value)
    {
        if (Des().IsMatch(value))
        {
            return CryptMethod.Des;
        }

        if (Md5().IsMatch(value))
        {
            return CryptMethod.Md5;
        }

        if (Yescrypt().IsMatch(value))
        {
            return CryptMethod.Yescrypt;
        }

        if (Bcrypt().Match(value) is { Success: true } bcrypt)
        {
            return Number(bcrypt) is >= 4 and <= PasswordLimits.BcryptCost ? CryptMethod.Bcrypt : CryptMethod.Unknown;
        }

        if (Sha().Match(value) is { Success: true } sha)
        {
            var method = (value[1], sha.Groups["hash"].Length) switch
            {
                ('5', 43) => CryptMethod.Sha256,
                ('6', 86) => CryptMethod.Sha512,
                _ => CryptMethod.Unknown,
            };
            var affordable = !sha.Groups["n"].Success || Number(sha) is >= 1000 and <= PasswordLimits.ShaCryptRounds;
            return affordable ? method : CryptMethod.Unknown;
        }

        return CryptMethod.Unknown;
    }

    /// <summary>Returns the KiB that a recognised hash of yescrypt takes: 128 octets for each of N times r blocks.</summary>
    public static int MemoryOfYescrypt(string value)
    {
        var n = 1 << (7 + "456789AB".IndexOf(value[4], StringComparison.Ordinal));
        var r = value[5] == 'T' ? 32 : 8;
        return n * r * 128 / 1024;
    }

    /// <summary>Returns a low-cost setting (the salt argument of crypt(3)), which is used to test whether the system's library supports a method.</summary>
    public static string Probe(CryptMethod method) => method switch
    {
        CryptMethod.Des => "ab",
        CryptMethod.Md5 => "$1$abcdefgh$",
        CryptMethod.Sha256 => "$5$rounds=1000$abcdefgh$",
        CryptMethod.Sha512 => "$6$rounds=1000$abcdefgh$",
        CryptMethod.Bcrypt => "$2y$04$abcdefghijklmnopqrstuu",
        CryptMethod.Yescrypt => "$y$j75$abcdefgh1234./",
        _ => "*",
    };

    private static int Number(Match match) =>
        int.TryParse(match.Groups["n"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : int.MaxValue;

    // The expression also accepts bigcrypt hashes (libxcrypt), which slappasswd can write. They have two characters of salt, and eleven characters for every
    // eight octets of the password. The longest hash has 178 characters.
    [GeneratedRegex(@"^[./0-9A-Za-z]{13}([./0-9A-Za-z]{11}){0,15}\z")]
    private static partial Regex Des();

    [GeneratedRegex(@"^\$1\$[^$:\s]{0,8}\$[./0-9A-Za-z]{22}\z")]
    private static partial Regex Md5();

    [GeneratedRegex(@"^\$[56]\$(rounds=(?<n>[1-9][0-9]{0,8})\$)?[^$:\s]{0,16}\$(?<hash>[./0-9A-Za-z]+)\z")]
    private static partial Regex Sha();

    [GeneratedRegex(@"^\$2[aby]\$(?<n>[0-9]{2})\$[./0-9A-Za-z]{53}\z")]
    private static partial Regex Bcrypt();

    // Accepts yescrypt hashes of the flavour "j" with a limited cost: the parameter N is 2^7 to 2^14, and r is 8 (encoded as "5") or 32 (encoded as "T"). Such
    // a hash takes at most 64 MiB of memory. Debian writes j9T, which takes 16 MiB.
    [GeneratedRegex(@"^\$y\$j[4-9AB][5T]\$[./0-9A-Za-z]{1,86}\$[./0-9A-Za-z]{43}\z")]
    private static partial Regex Yescrypt();
}
