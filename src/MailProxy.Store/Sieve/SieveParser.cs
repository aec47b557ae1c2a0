namespace MailProxy.Store.Sieve;

/// <summary>
/// Reads the grammar of RFC 5228 8.2, without knowing any command:
/// <code>
/// command   = identifier arguments (";" / "{" *command "}")
/// arguments = *(string-list / number / tag) [test / "(" test *("," test) ")"]
/// test      = identifier arguments
/// </code>
/// </summary>
internal sealed class SieveParser
{
    // The maximum nesting depth of blocks and tests, counted together. RFC 5228 2.10.7 requires support for 15 levels of each.
    public const int MaxDepth = 32;

    private readonly SieveLexer _lexer;
    private SieveWord _next;

    private SieveParser(string script)
    {
        _lexer = new(script);
        _next = _lexer.Next();
    }

    /// <exception cref="SieveException">The script does not follow the grammar.</exception>
    public static List<SieveNode> Parse(string script)
    {
        var parser = new SieveParser(script);
        var commands = parser.Commands(0);
        parser.Take(SieveWordKind.End, "a command");
        return commands;
    }

    private List<SieveNode> Commands(int depth)
    {
        List<SieveNode> commands = [];
        while (_next.Kind == SieveWordKind.Identifier)
        {
            var command = Node(depth);
            if (TryTake("{"))
            {
                command.Block = Commands(depth + 1);
            }

            Expect(command.Block is null ? ";" : "}");
            commands.Add(command);
        }

        return commands;
    }

    private SieveNode Node(int depth)
    {
        var name = Take(SieveWordKind.Identifier, "a test");
        var node = depth <= MaxDepth ? new SieveNode(name.Text, name.Line) : throw new SieveException(name.Line, "blocks and tests are nested too deeply.");
        while (Argument() is { } argument)
        {
            node.Arguments.Add(argument);
        }

        node.HasTestList = TryTake("(");
        if (node.HasTestList || _next.Kind == SieveWordKind.Identifier)
        {
            do
            {
                node.Tests.Add(Node(depth + 1));
            }
            while (node.HasTestList && TryTake(","));
        }

        if (node.HasTestList)
        {
            Expect(")");
        }

        return node;
    }

    private SieveWord? Argument()
    {
        var first = _next;
        if (!TryTake("["))
        {
            return first.Kind is SieveWordKind.Tag or SieveWordKind.Number or SieveWordKind.Text ? Take(first.Kind, "") : null;
        }

        List<string> texts = [];
        do
        {
            texts.Add(Take(SieveWordKind.Text, "a string").Text);
        }
        while (TryTake(","));
        Expect("]");
        return new(SieveWordKind.List, first.Line, texts);
    }

    private void Expect(string symbol)
    {
        if (!TryTake(symbol))
        {
            throw new SieveException(_next.Line, $"'{symbol}' is missing.");
        }
    }

    private bool TryTake(string symbol)
    {
        var isThere = _next.Kind == SieveWordKind.Symbol && _next.Text == symbol;
        _next = isThere ? _lexer.Next() : _next;
        return isThere;
    }

    private SieveWord Take(SieveWordKind kind, string wanted)
    {
        var word = _next.Kind == kind ? _next : throw new SieveException(_next.Line, $"{wanted} must stand here.");
        _next = _lexer.Next();
        return word;
    }
}
