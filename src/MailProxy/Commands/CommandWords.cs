using System.CommandLine.Parsing;

namespace MailProxy.Commands;

/// <summary>Accepts the words that operators know from other programs: <c>help</c>, <c>version</c>, and <c>list</c> after a command that lists.</summary>
internal static class CommandWords
{
    /// <summary>The words that work as commands of the program, although the parser does not know them.</summary>
    public static IReadOnlyList<string> OfProgram { get; } = ["help", "version"];

    /// <summary>Returns the command line as the parser takes it.</summary>
    public static string[] Translate(RootCommand root, string[] args)
    {
        // doveconf and postconf need -n for what "settings" always does.
        if (args is ["settings", "-n", .. var rest])
        {
            return ["settings", .. rest];
        }

        if (CommandBefore("version", root, args) is RootCommand)
        {
            return ["--version"];
        }

        // For a user named list, type "-- list".
        if (CommandBefore("list", root, args) is { } command && Lists(command))
        {
            args = Without("list", args);
        }

        // "user why help" may mean an account, but "user help" cannot.
        if (CommandBefore("help", root, args) is { Arguments.Count: 0 })
        {
            // At the end, it could be taken for an option's value, and the command would run.
            return ["--help", .. Translate(root, Without("help", args))];
        }

        return args;
    }

    // Returns null unless the word stands where a subcommand would. Options such as --api may come first, so the parser decides.
    private static Command? CommandBefore(string word, RootCommand root, string[] args)
    {
        var at = Array.IndexOf(args, word);
        if (at < 0)
        {
            return null;
        }

        var parsed = root.Parse(args[..at], new ParserConfiguration { ResponseFileTokenReplacer = null });
        var command = parsed.CommandResult.Command;
        var followsCommand = parsed.Tokens is [] or [.., { Type: TokenType.Command }];
        var followsOptionsOnly = command is RootCommand && parsed is { Tokens: [.., { Type: TokenType.Argument }], UnmatchedTokens: [] };
        return followsCommand || followsOptionsOnly ? command : null;
    }

    private static string[] Without(string word, string[] args)
    {
        var at = Array.IndexOf(args, word);
        return [.. args[..at], .. args[(at + 1)..]];
    }

    private static bool Lists(Command command) => command is OperationCommand { Operation: var operation }
        ? operation.Effect is Effect.Looks or Effect.ShowsMail && !operation.Parameters.Any(parameter => parameter.IsRequired)
        : command.Name == "operators";
}
