namespace MailProxy.MoveApi;

/// <summary>Mailbox names in UTF-8, with <c>/</c> between levels. If the first level is INBOX, it may be written in upper or lower case.</summary>
public static class MailboxName
{
    public const string Inbox = "INBOX";

    // The maximum length of a mailbox name in octets. Dovecot allows 255 characters, Cyrus 490 octets.
    private const int MaxOctets = 500;

    // The maximum number of levels in a mailbox name. Only mail programs with a bug create deeper names.
    private const int MaxLevels = 32;

    /// <summary>
    /// Converts a name to its normal form. A separator at the end is removed: it only says that the client will create child mailboxes (RFC 9051 6.3.4).
    /// Returns false if the name is empty, too long or has too many levels. Also returns false if the name contains an empty level, a control character or half
    /// a surrogate pair.
    /// </summary>
    public static bool TryNormalize(string name, out string normal)
    {
        normal = name.EndsWith('/') ? name[..^1] : name;
        var levels = normal.Split('/');
        if (levels.Length > MaxLevels
            || levels.Any(level => level.Length == 0)
            || normal.Any(char.IsControl)
            || !IsWellFormed(normal)
            || Encoding.UTF8.GetByteCount(normal) > MaxOctets)
        {
            return false;
        }

        if (levels[0].Equals(Inbox, StringComparison.OrdinalIgnoreCase))
        {
            normal = Inbox + normal[Inbox.Length..];
        }

        return true;
    }

    /// <summary>True if a mailbox is a child of the given parent, or a child of a child, and so on.</summary>
    public static bool IsBelow(string name, string parent)
        => name.Length > parent.Length && name[parent.Length] == '/' && name.StartsWith(parent, StringComparison.Ordinal);

    /// <summary>Returns the names of all parents, outermost first.</summary>
    public static IEnumerable<string> Parents(string name)
    {
        for (var at = name.IndexOf('/', StringComparison.Ordinal); at >= 0; at = name.IndexOf('/', at + 1))
        {
            yield return name[..at];
        }
    }

    private static bool IsWellFormed(string name)
    {
        for (var i = 0; i < name.Length; i++)
        {
            if (char.IsSurrogate(name[i]) && !(i + 1 < name.Length && char.IsSurrogatePair(name[i], name[++i])))
            {
                return false;
            }
        }

        return true;
    }
}
