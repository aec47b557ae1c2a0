namespace MailProxy.Store.Imap.Commands;

/// <summary>A LIST pattern, in which <c>*</c> matches any text, and <c>%</c> matches any text without a separator (RFC 9051 6.3.9).</summary>
/// <param name="pattern">The reference and the pattern, joined and decoded from modified UTF-7.</param>
internal sealed class ListPattern(string pattern)
{
    private readonly string _pattern = MailboxArgument.Canonical(pattern);

    /// <summary>
    /// True if the pattern matches the whole name. Even for the worst pattern, the time is at most proportional to the pattern's length times the name's
    /// length.
    /// </summary>
    public bool Matches(string name)
    {
        // reach[i] is true if the pattern characters read so far can match the first i characters of the name.
        var reach = new bool[name.Length + 1];
        reach[0] = true;
        foreach (var c in _pattern)
        {
            Step(c, name, reach);
        }

        return reach[name.Length];
    }

    private static void Step(char c, string name, bool[] reach)
    {
        if (c is '*' or '%')
        {
            for (var i = 0; i < name.Length; i++)
            {
                reach[i + 1] |= reach[i] && (c == '*' || name[i] != '/');
            }

            return;
        }

        for (var i = name.Length; i > 0; i--)
        {
            reach[i] = reach[i - 1] && name[i - 1] == c;
        }

        reach[0] = false;
    }
}
