namespace MailProxy.Directory;

public static class LoginName
{
    /// <summary>
    /// Describes leading or trailing white space in a name, for an error message. Returns null if there is none. Such white space is easy to overlook, and no
    /// login accepts it.
    /// </summary>
    public static string? BlankOf(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.TrimEnd() != name ? "a blank at its end" : name.TrimStart() != name ? "a blank in front" : null;
    }

    /// <summary>
    /// True if both names mean the same user. The comparison ignores upper and lower case, and blanks at the beginning and end. An international domain may be
    /// written in Unicode or in ASCII (<c>xn--</c>).
    /// </summary>
    public static bool IsSame(string one, string other)
    {
        ArgumentNullException.ThrowIfNull(one);
        ArgumentNullException.ThrowIfNull(other);
        var (left, right) = (one.Trim(), other.Trim());
        return left.Equals(right, StringComparison.OrdinalIgnoreCase)
            || (AddressName.Parse(left, null) is { } name && name == AddressName.Parse(right, null));
    }
}
