namespace MailProxy.Store.Imap.Commands;

/// <summary>
/// The arguments of LIST, with its extensions (RFC 5258, RFC 5819, RFC 6154):
/// <code>
/// ["(" selection ")" SP] reference SP (pattern / "(" patterns ")") [SP "RETURN" SP "(" options ")"]
/// </code>
/// </summary>
internal sealed class ListRequest
{
    private int _length;

    /// <summary>The patterns, each joined with the reference.</summary>
    public List<ListPattern> Patterns { get; } = [];

    /// <summary>True if the only pattern is empty, which asks for the hierarchy separator.</summary>
    public bool AsksForSeparator { get; private set; }

    /// <summary>The selection options, in upper case.</summary>
    public HashSet<string> Select { get; } = [];

    /// <summary>The return options, in upper case.</summary>
    public HashSet<string> Return { get; } = [];

    /// <summary>The STATUS items that the client asks for with RETURN (STATUS (...)).</summary>
    public List<string> StatusItems { get; private set; } = [];

    /// <summary>True if the command uses no extension of RFC 5258.</summary>
    public bool IsBasic => Select.Count == 0 && Return.Count == 0;

    public required MailboxArgument Names { get; init; }

    /// <summary>Reads the arguments of LIST or LSUB. Returns null if the arguments are malformed.</summary>
    public static ListRequest? TryRead(ReadOnlySpan<byte> octets, MailboxArgument names)
    {
        var request = new ListRequest { Names = names };
        var arguments = new ImapArgumentReader(octets);
        if (arguments.IsNext((byte)'(')
            && !(request.TryReadOptions(ref arguments, request.Select, ["SUBSCRIBED", "REMOTE", "RECURSIVEMATCH", "SPECIAL-USE"]) && arguments.TryReadSpace()))
        {
            return null;
        }

        if (!arguments.TryReadAstring(out var reference) || !arguments.TryReadSpace()
            || !request.TryReadPatterns(ref arguments, names.Decode(reference)))
        {
            return null;
        }

        return arguments.AtEnd || (request.TryReadReturn(ref arguments) && arguments.AtEnd) ? request : null;
    }

    private bool TryReadPatterns(ref ImapArgumentReader arguments, string prefix)
    {
        if (!arguments.TryRead((byte)'('))
        {
            return TryReadPattern(ref arguments, prefix);
        }

        do
        {
            CommandLimit.Patterns.Check(Patterns.Count + 1);
            if (!TryReadPattern(ref arguments, prefix))
            {
                return false;
            }
        }
        while (arguments.TryReadSpace());
        return arguments.TryRead((byte)')');
    }

    private bool TryReadPattern(ref ImapArgumentReader arguments, string prefix)
    {
        if (!arguments.TryReadListMailbox(out var octets))
        {
            return false;
        }

        var pattern = Names.Decode(octets);
        AsksForSeparator = pattern.Length == 0 && Patterns.Count == 0;
        var joined = ListPattern.JoinWildcards(prefix + pattern);
        CommandLimit.PatternLength.Check(_length += joined.Length);
        Patterns.Add(new(joined));
        return true;
    }

    private bool TryReadReturn(ref ImapArgumentReader arguments) =>
        arguments.TryReadSpace() && arguments.TryReadWord("RETURN") && arguments.TryReadSpace()
        && TryReadOptions(ref arguments, Return, ["SUBSCRIBED", "CHILDREN", "SPECIAL-USE", "STATUS"]);

    private bool TryReadOptions(ref ImapArgumentReader arguments, HashSet<string> options, string[] known)
    {
        if (!arguments.TryRead((byte)'('))
        {
            return false;
        }

        if (arguments.TryRead((byte)')'))
        {
            return true;
        }

        for (var count = 1; ; count++)
        {
            CommandLimit.Options.Check(count);
            if (!arguments.TryReadAtom(out var atom))
            {
                return false;
            }

            var option = Encoding.ASCII.GetString(atom).ToUpperInvariant();
            options.Add(option);
            if (!known.Contains(option) || (option == "STATUS" && !TryReadStatus(ref arguments)))
            {
                return false;
            }

            if (!arguments.TryReadSpace())
            {
                return arguments.TryRead((byte)')');
            }
        }
    }

    private bool TryReadStatus(ref ImapArgumentReader arguments)
    {
        var isRead = arguments.TryReadSpace() & StatusCommand.TryReadItems(ref arguments, out var items);
        StatusItems = items;
        return isRead;
    }
}
