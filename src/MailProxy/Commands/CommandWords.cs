using System.CommandLine.Help;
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
        if (CommandBefore("-n", root, args) is { Name: "settings" })
        {
            args = Without("-n", args);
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
            return Translate(root, ["--help", .. Without("help", args)]);
        }

        if (CommandBefore("version", root, args) is RootCommand)
        {
            return Parse(root, args).Action is HelpAction ? ["--help"] : ["--version"];
        }

        return args;
    }

    // Returns null unless only options stand between a command and the word. An option's value does not count, so the parser decides.
    private static Command? CommandBefore(string word, RootCommand root, string[] args)
    {
        var at = Array.IndexOf(args, word);
        if (at < 0)
        {
            return null;
        }

        var parsed = Parse(root, args[..(at + 1)]);
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        var operands = arguments.Select(token => token.Value).Concat(parsed.UnmatchedTokens);
        var isEscaped = parsed.Tokens.Any(token => token.Type == TokenType.DoubleDash);
        return operands.SequenceEqual([word]) && !isEscaped ? parsed.CommandResult.Command : null;
    }

    private static ParseResult Parse(RootCommand root, string[] args) =>
        root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });

    private static string[] Without(string word, string[] args)
    {
        var at = Array.IndexOf(args, word);
        return [.. args[..at], .. args[(at + 1)..]];
    }

    private static bool Lists(Command command) => command is OperationCommand { Operation: var operation }
        ? operation.Effect is Effect.Looks or Effect.ShowsMail && !operation.Parameters.Any(parameter => parameter.IsRequired)
        : command.Name == "operators";
}
