using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace MailProxy.Commands;

/// <summary>Explains a wrong command line in at most five lines.</summary>
internal static partial class UsageError
{
    private const int MostErrors = 4;

    // The words of doveadm and of other programs.
    private static readonly Dictionary<string, string> Synonyms = new()
    {
        ["who"] = "sessions",
        ["kick"] = "sessions kick",
        ["reload"] = "proxies reload",
        ["backends"] = "stores",
        ["config"] = "settings",
        ["domains"] = "domain list",
        ["user list"] = "user find TEXT",
        ["user kick"] = "sessions kick",
        ["user delete"] = "user erase",
        ["user remove"] = "user erase",
    };

    public static bool IsWrong(ParseResult parsed) =>
        parsed.Errors.Count > 0 || MistakenOption(parsed) is not null || AsksHelpForUnknownCommand(parsed);

    public static IEnumerable<string> Lines(ParseResult parsed)
    {
        var path = RemoteCommands.PathOf(parsed);
        var problems = (MistakenOption(parsed) ?? parsed.UnmatchedTokens.ElementAtOrDefault(0)) is { } word
            ? [Unknown(parsed.CommandResult.Command, path, word)]
            : parsed.Errors.Select(error => error.Message).Distinct().Take(MostErrors);
        return [.. problems, $"For the usage, run: {Join("mailproxy", path, "--help")}"];
    }

    // The parser takes an unknown option for an argument, such as a user's name. After "--", that is wanted.
    private static string? MistakenOption(ParseResult parsed)
    {
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens).ToList();
        return parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .FirstOrDefault(token => arguments.Contains(token) && OptionName().IsMatch(token.Value))?.Value;
    }

    // With --help, the parser reports no error, and shows the help of the last command that it knows.
    private static bool AsksHelpForUnknownCommand(ParseResult parsed) =>
        parsed is { Action: HelpAction, UnmatchedTokens: [var word, ..] }
        && !word.StartsWith('-') && TakesOnlyCommands(parsed.CommandResult.Command);

    private static bool TakesOnlyCommands(Command command) => command.Subcommands.Count > 0 && command.Arguments.Count == 0;

    private static string Unknown(Command command, string path, string word)
    {
        var problem = $"'{Join("mailproxy", path)}' has no {KindOf(command, word)} '{word}'.";
        return HintFor(command, path, word) is { } hint ? $"{problem} Did you mean '{hint}'?" : problem;
    }

    private static string KindOf(Command command, string word)
    {
        if (word.StartsWith('-'))
        {
            return "option";
        }

        return TakesOnlyCommands(command) ? "command" : "further argument";
    }

    private static string? HintFor(Command command, string path, string word)
    {
        if (word.StartsWith('-'))
        {
            return NearestName.Find(word.Split('=')[0], command.Options.Where(option => !option.Hidden).Select(option => option.Name));
        }

        if (Synonyms.TryGetValue(Join(path, word), out var ours))
        {
            return Join("mailproxy", ours);
        }

        var names = command.Subcommands.Where(other => !other.Hidden).Select(other => other.Name);
        var nearest = NearestName.Find(word, command is RootCommand ? names.Concat(CommandWords.OfProgram) : names);
        return nearest is null ? null : Join("mailproxy", path, nearest);
    }

    private static string Join(params string[] words) => string.Join(' ', words.Where(word => word.Length > 0));

    [GeneratedRegex("^(-[A-Za-z]$|--[A-Za-z][A-Za-z0-9-]*(=|$))")]
    private static partial Regex OptionName();
}
