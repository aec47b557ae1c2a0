using System.CommandLine.Parsing;

namespace MailProxy.Commands;

/// <summary>The commands that a node runs for clients of its admin API.</summary>
internal static class RemoteCommands
{
    // The commands that clients may run. The value is true if the command changes something.
    private static readonly Dictionary<string, bool> Allowed = new()
    {
        ["certificates"] = false,
        ["certificates renew"] = true,
        ["proxies"] = false,
        ["proxies drain"] = true,
        ["proxies forget"] = true,
        ["proxies reload"] = true,
        ["proxies undrain"] = true,
        ["route"] = false,
        ["servers"] = false,
        ["servers drain"] = true,
        ["servers online"] = true,
        ["sessions"] = false,
        ["sessions kick"] = true,
        ["slots"] = false,
        ["slots assign"] = true,
        ["slots rebalance"] = true,
        ["stores"] = false,
        ["stores drain"] = true,
        ["stores offline"] = true,
        ["stores online"] = true,
        ["logins"] = false,
        ["trace"] = false,
        ["user flush"] = true,
        ["user hold"] = true,
        ["user move"] = true,
        ["user release"] = true,
        ["user test"] = true,
        ["user unblock"] = true,
        ["user why"] = false,
    };

    // Clients may not use these options, because they name files on the node's machine, run a program there, or send requests to other machines.
    private static readonly string[] Local = ["--config", "--set", "--via", "--users", "--admin", "--api", "--api-token-file", "--api-authorities", "--api-certificate", "--api-key"];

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

    /// <summary>Returns whether the command changes something, or null if it cannot be run through the admin API.</summary>
    public static bool? Find(ParseResult parsed) =>
        Allowed.TryGetValue(PathOf(parsed), out var isChange) ? isChange && !Given(parsed).Any(name => name is "--status" or "--dry-run") : null;

    /// <summary>Returns the reason why this command cannot be run through the admin API. Returns null if the command is allowed.</summary>
    public static string? Refusal(ParseResult parsed) => Find(parsed) is null
        ? $"'{PathOf(parsed)}' runs only on the machine itself, without --api."
        : Given(parsed).FirstOrDefault(name => Local.Contains(name) && !name.StartsWith("--api", StringComparison.Ordinal)) is { } option
            ? $"{option} is about files or programs of the machine itself, so it does not work with --api." : null;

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
