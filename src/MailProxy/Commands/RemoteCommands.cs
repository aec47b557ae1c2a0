using System.CommandLine.Parsing;

namespace MailProxy.Commands;

/// <summary>The commands that a node runs for clients of its admin API.</summary>
internal static class RemoteCommands
{
    // Clients may not use these options, because they name files on the node's machine, or send requests to other machines.
    private static readonly string[] Local = ["--config", "--set", "--api", "--api-token-file", "--api-authorities", "--api-certificate", "--api-key"];

    /// <summary>Returns the command without the program's name, e.g. <c>user move</c>.</summary>
    public static string PathOf(ParseResult parsed)
    {
        var names = new Stack<string>();
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult { Parent: not null } command; result = command.Parent)
        {
            names.Push(command.Command.Name);
        }

        return string.Join(' ', names);
    }

    /// <summary>Returns the operation's command, or null for a command that cannot be run through the admin API.</summary>
    public static OperationCommand? Find(ParseResult parsed) => parsed.CommandResult.Command as OperationCommand;

    /// <summary>Returns the reason why this command cannot be run through the admin API. Returns null if the command is allowed.</summary>
    public static string? Refusal(ParseResult parsed)
    {
        if (Find(parsed) is not { } command)
        {
            return $"'{PathOf(parsed)}' runs only on the machine itself, without --api.";
        }

        var local = Local.Where(name => !name.StartsWith("--api", StringComparison.Ordinal))
            .Concat(command.Operation.Parameters.Where(parameter => parameter.Rules.IsLocal).Select(parameter => parameter.Word));
        return Given(parsed).Intersect(local).FirstOrDefault() is { } option
            ? $"{option} is about files or programs of the machine itself, so it does not work with --api." : null;
    }

    /// <summary>
    /// Like <see cref="Refusal"/>, but for the node that runs the command. Also refuses the <c>--api</c> options, so that the node does not forward the command
    /// to another node.
    /// </summary>
    public static string? RefusalAtNode(ParseResult parsed) =>
        Refusal(parsed) ?? (Given(parsed).Any(Local.Contains) ? "--api does not work in a command that already runs by --api." : null);

    private static IEnumerable<string> Given(ParseResult parsed)
    {
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult command; result = command.Parent)
        {
            foreach (var option in command.Children.OfType<OptionResult>().Where(option => !option.Implicit))
            {
                yield return option.Option.Name;
            }
        }
    }
}
