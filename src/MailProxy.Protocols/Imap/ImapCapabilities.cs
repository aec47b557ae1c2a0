namespace MailProxy.Protocols.Imap;

/// <summary>A server's capabilities (RFC 9051 7.2.2). The case of a capability's name does not matter.</summary>
public sealed class ImapCapabilities
{
    private readonly string _text;
    private readonly HashSet<string> _set;

    private ImapCapabilities(List<string> names)
    {
        _text = string.Join(' ', names);
        _set = new(names, StringComparer.OrdinalIgnoreCase);
        (IsLoginDisabled, HasLiteralPlus) = (Has("LOGINDISABLED"), Has("LITERAL+"));
        HasUnauthenticate = Has("UNAUTHENTICATE");
    }

    /// <summary>True if the server refuses the command LOGIN (RFC 9051 6.2.3).</summary>
    public bool IsLoginDisabled { get; }

    /// <summary>True if the server accepts non-synchronizing literals (RFC 7888).</summary>
    public bool HasLiteralPlus { get; }

    /// <summary>True if a session can return to the state before login (RFC 8437).</summary>
    public bool HasUnauthenticate { get; }

    /// <summary>
    /// Reads a server's list of capabilities, with or without the word CAPABILITY at its start. Only names that are valid atoms are kept, because the list is
    /// passed on to clients.
    /// </summary>
    public static ImapCapabilities Parse(string text)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToList();
        if (words is [var first, ..] && first.Equals("CAPABILITY", StringComparison.OrdinalIgnoreCase))
        {
            words.RemoveAt(0);
        }

        words.RemoveAll(word => Encoding.UTF8.GetBytes(word).AsSpan().ContainsAnyExcept(ImapOctets.Atom));
        return new(words);
    }

    /// <summary>Returns true if the server has the capability, for example <c>IDLE</c> or <c>AUTH=PLAIN</c>.</summary>
    public bool Has(string name) => _set.Contains(name);

    /// <summary>Returns true if the server offers a SASL mechanism, for example <c>PLAIN</c>.</summary>
    public bool HasMechanism(string mechanism) => Has("AUTH=" + mechanism);

    /// <summary>The names in the server's order, separated by single spaces, without the word CAPABILITY.</summary>
    public override string ToString() => _text;
}
