using MailProxy.Protocols.Imap;

namespace MailProxy.MoveApi;

/// <summary>Makes names of files from those of users and mailboxes, for Maildirs, backups and set-aside mail.</summary>
public static class FileNames
{
    // A longer name is shortened, to stay below the 255 octets that file systems allow.
    private const int MaxOctets = 240;

    /// <summary>Returns the name of a user's folder. Special characters are escaped to prevent path traversal.</summary>
    public static string OfUser(string user)
    {
        var name = user.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal)
            .Replace("\\", "%5C", StringComparison.Ordinal);
        return Shorten(name.StartsWith('.') ? "%2E" + name[1..] : name);
    }

    /// <summary>Returns a mailbox's name with dots between its levels. A dot within a level is escaped as in Dovecot's plugin listescape.</summary>
    public static string Dotted(string mailbox) =>
        ImapModifiedUtf7.Encode(mailbox).Replace("\\", "\\5c", StringComparison.Ordinal).Replace(".", "\\2e", StringComparison.Ordinal).Replace('/', '.');

    /// <summary>
    /// If a name is too long for a file system, truncates it and appends <c>\-</c> and a hash. The result cannot collide with an unshortened name, because
    /// backslashes in names are escaped.
    /// </summary>
    public static string Shorten(string name) => Encoding.UTF8.GetByteCount(name) <= MaxOctets
        ? name
        : string.Concat(name.EnumerateRunes().Take(48)) + "\\-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 16);
}
