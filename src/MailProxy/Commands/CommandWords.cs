namespace MailProxy.Commands;

/// <summary>Accepts the words that operators know from other programs: <c>help</c>, <c>version</c>, and <c>list</c> after a command that lists.</summary>
internal static class CommandWords
{
    /// <summary>Returns the command line as the parser takes it.</summary>
    public static string[] Translate(RootCommand root, string[] args)
    {
        if (args is ["help", .. var subject])
        {
            return [.. subject, "--help"];
        }

        if (args is ["version"])
        {
            return ["--version"];
        }

        // Options such as --api may come first, so the parser finds the command. For a user named list, type "-- list".
        var at = Array.IndexOf(args, "list");
        if (at < 1)
        {
            return args;
        }

        var command = root.Parse(args[..at], new ParserConfiguration { ResponseFileTokenReplacer = null }).CommandResult;
        var followsCommand = command.Command is not RootCommand && args[at - 1] == command.Command.Name;
        return followsCommand && Lists(command.Command) ? [.. args[..at], .. args[(at + 1)..]] : args;
    }

    private static bool Lists(Command command) => command is OperationCommand { Operation: var operation }
        ? operation.Effect == Effect.Looks && !operation.Parameters.Any(parameter => parameter.IsRequired)
        : command.Name == "operators";
}
