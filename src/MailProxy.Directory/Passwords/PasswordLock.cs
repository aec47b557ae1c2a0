namespace MailProxy.Directory.Passwords;

// locked = mark [ stored ]                       as usermod -L and passwd -l write it:     !$6$...   !!   *   *LK*
//        / "{" scheme "}" mark [ value ]         as smbldap-tools write it:                {CRYPT}!$6$...   {CRYPT}*   {SSHA}!...
//        / "{" crypt "}" word                    a word that cannot be a crypt(3) hash:    {CRYPT}x   {CRYPT}NP   {CRYPT}
// mark   = a short word, mostly "!" or "*"

/// <summary>
/// Recognises locked passwords: an administrator has altered the stored password in order to lock the account. A locked password is not an error in the
/// directory, but nobody can log in with it.
/// </summary>
internal static class PasswordLock
{
    // The maximum length, in characters, of a prefix that locks a password, such as "LOCKED:" in "LOCKED:{SSHA}...". If more characters come before the brace,
    // the whole text counts as a cleartext password.
    private const int LongestMark = 16;

    // The length in characters of a traditional DES hash, the shortest hash in crypt(5).
    private const int ShortestCrypt = 13;

    /// <param name="stored">The password as the directory has it.</param>
    /// <param name="mayBeClear">
    /// True if a text without a scheme is a password in clear. A password in clear may begin with any character, even with "!".
    /// </param>
    /// <param name="beneath">
    /// The password as it was before the account was locked, or null if it cannot be read. A user who enters the original password is told that the account is
    /// locked.
    /// </param>
    public static bool IsLocked(string stored, bool mayBeClear, out PasswordHash? beneath)
    {
        beneath = null;
        var text = stored.Trim(' ');
        if (text.StartsWith('{') && text.IndexOf('}', StringComparison.Ordinal) is var end and > 0)
        {
            return IsLocked(text[1..end], text[(end + 1)..], out beneath);
        }

        var mark = text.AsSpan().IndexOfAny('{', '$');
        if (mark is > 0 and <= LongestMark && (beneath = Parse(text[mark..])) is not null)
        {
            return true;
        }

        var isMarked = text is ['!' or '*', ..];
        return text == "x" || (isMarked && (!mayBeClear || mark > 0 || text.AsSpan().IndexOfAnyExcept('!', '*') < 0 || text is "*LK*" or "*NP*" or "*LOCKED*"));
    }

    /// <summary>
    /// True if the marks disable the whole account, and so also its application passwords, tokens and certificates. A bare mark in place of the main
    /// password does not, if an application password is left: such a user only has no main password.
    /// </summary>
    public static bool DisablesAccount(IReadOnlyCollection<PasswordMark> passwords)
    {
        if (!passwords.Any(password => password.IsLocked))
        {
            return false;
        }

        var main = passwords.Where(password => password.IsMain).ToList();
        var hasLockedHash = main.Exists(password => password.HasHash) && main.TrueForAll(password => password.IsLocked);
        return hasLockedHash || passwords.All(password => password.IsLocked);
    }

    private static bool IsLocked(string scheme, string value, out PasswordHash? beneath)
    {
        beneath = null;
        if (scheme is ['!' or '*', ..])
        {
            beneath = Parse($"{{{scheme[1..]}}}{value}");
            return true;
        }

        if (PasswordParser.IsClear(scheme))
        {
            return false;
        }

        var isCrypt = CryptHash.IsScheme(scheme.ToUpperInvariant());
        var mark = isCrypt ? value.IndexOf('$', StringComparison.Ordinal) : -1;
        if (value is ['!' or '*', ..])
        {
            beneath = Parse($"{{{scheme}}}{(mark > 0 ? value[mark..] : value.TrimStart('!', '*'))}");
            return true;
        }

        return isCrypt
            && (mark < 0 ? value.Length < ShortestCrypt : mark is > 0 and <= LongestMark && (beneath = Parse($"{{{scheme}}}{value[mark..]}")) is not null);
    }

    private static PasswordHash? Parse(string stored) =>
        PasswordParser.TryParse(stored.StartsWith('$') ? $"{{CRYPT}}{stored}" : stored, out var hash, out _) && hash is not PlainPassword ? hash : null;
}

/// <param name="IsMain">False for an application password.</param>
/// <param name="HasHash">False if there is only a mark.</param>
internal readonly record struct PasswordMark(bool IsMain, bool IsLocked, bool HasHash);
