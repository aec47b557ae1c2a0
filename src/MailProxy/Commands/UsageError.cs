using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace MailProxy.Commands;

/// <summary>Explains a wrong command line in at most five lines. A refused word may be a password, so it is named by its position.</summary>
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

    /// <param name="typed">The program's arguments.</param>
    public static IEnumerable<string> Lines(ParseResult parsed, string[] typed)
    {
        var path = RemoteCommands.PathOf(parsed);
        var problems = (MistakenOption(parsed) ?? parsed.UnmatchedTokens.ElementAtOrDefault(0)) is { } word
            ? [Unknown(parsed.CommandResult.Command, path, word, typed)]
            : parsed.Errors.Select(error => WithPositions(error.Message, parsed, typed)).Distinct().Take(MostErrors);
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

    private static string Unknown(Command command, string path, string word, string[] typed)
    {
        var problem = $"'{Join("mailproxy", path)}' has no {KindOf(command, word)}";
        var name = word.StartsWith('-') ? word.Split('=')[0] : word;
        if (HintFor(command, path, word) is { } hint)
        {
            return $"{problem} '{name}'. Did you mean '{hint}'?";
        }

        return LongOption().IsMatch(name) ? $"{problem} '{name}'." : $"{problem} like {PositionOf(word, typed)}.";
    }

    // The parser quotes the values that it refuses, and the name behind an "@" if there is no such file.
    private static string WithPositions(string message, ParseResult parsed, string[] typed)
    {
        var values = parsed.Tokens.Where(token => token.Type == TokenType.Argument).Select(token => token.Value)
            .Concat(typed.Where(word => word.StartsWith('@')).Select(word => word[1..]));
        foreach (var value in values.Where(value => value.Length > 0).OrderByDescending(value => value.Length))
        {
            message = message.Replace($"'{value}'", $"({PositionOf(value, typed)})", StringComparison.Ordinal);
        }

        return message;
    }

    private static string PositionOf(string word, string[] typed)
    {
        var at = Array.LastIndexOf(typed, word) is >= 0 and var whole ? whole : Array.FindLastIndex(typed, one => one.EndsWith(word, StringComparison.Ordinal));
        return at < 0 ? "a word in the file of arguments" : $"argument {at + 1}";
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

    [GeneratedRegex("^--[a-z-]+$")]
    private static partial Regex LongOption();

    [GeneratedRegex("^(-[A-Za-z]$|--[A-Za-z][A-Za-z0-9-]*(=|$))")]
    private static partial Regex OptionName();
}
