namespace MailProxy.Directory;

/// <summary>Makes names safe for the log. A client can send any text as a name, but must not be able to forge log lines.</summary>
public static class TypedName
{
    // The log shows at most this many characters of a name, which is enough for nearly every address.
    private const int Longest = 128;

    /// <summary>The text that is logged in place of a user name that must not be shown.</summary>
    public const string Hidden = "(not shown)";

    /// <summary>
    /// Returns the first 128 characters of the name. Invisible characters are escaped, for example as <c>\u000a</c>. The characters <c>&lt;</c> and <c>&gt;</c>
    /// are escaped, because log lines put names between them.
    /// </summary>
    public static string ForLog(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length <= Longest && !name.AsSpan().ContainsAnyExceptInRange(' ', '~') && !name.AsSpan().ContainsAny('<', '>'))
        {
            return name;
        }

        var text = new StringBuilder(Math.Min(name.Length, Longest) + 16);
        foreach (var character in name.AsSpan(0, Math.Min(name.Length, Longest)))
        {
            if (IsPlain(character))
            {
                text.Append(character);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            }
        }

        return name.Length > Longest ? text.Append("...").ToString() : text.ToString();
    }

    /// <summary>Returns the reason for a failure without a name that must not be shown. Directories and stores often repeat the name.</summary>
    public static string Without(string name, string reason)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(reason);
        var parts = name.Split('@', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return Array.Exists(parts, part => reason.Contains(part, StringComparison.OrdinalIgnoreCase)) ? Hidden : reason;
    }

    // Returns true if the log can show a character without an escape. Letters of all scripts need no escape. If the name is cut inside a character, half a
    // surrogate pair remains, which must be escaped.
    private static bool IsPlain(char character) => character is not ('<' or '>') && char.GetUnicodeCategory(character)
        is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned);
}
