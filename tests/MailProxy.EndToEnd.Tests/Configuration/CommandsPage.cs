using System.CommandLine;
using System.CommandLine.Completions;
using MailProxy.Commands;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Writes docs/commands.md from the program's command line.</summary>
internal static class CommandsPage
{
    // These stand once, at the top of the page.
    private static readonly string[] Common = ["--config", "--set", "--json"];

    public static string Write()
    {
        var root = MailProxyCommand.Create(new RemoteOptions());
        var common = root.Subcommands.Single(command => command.Name == "sessions").Options.Where(option => Common.Contains(option.Name));
        List<string> lines =
        [
            "# Commands", "",
            $"<!-- Generated from the program. To write it again, run the test {nameof(SettingsFilesTests)} as CONTRIBUTING.md says. -->", "",
            "`mailproxy COMMAND --help` prints the same texts. Unless a command says otherwise, exit code 0 means done, 1 refused or failed, and 2 wrong usage.",
            "A command that shows `--api` also runs [from another machine](install.md#from-another-machine). These options are common to many commands:",
            .. Table(common.Concat(root.Options.Where(option => option.Name.StartsWith("--api", StringComparison.Ordinal))).Select(RowOf)),
            .. Sections(root, []),
        ];
        return string.Join('\n', lines) + "\n";
    }

    private static IEnumerable<string> Sections(Command parent, string[] path) =>
        parent.Subcommands.Where(command => !command.Hidden).OrderBy(command => command.Name, StringComparer.Ordinal)
            .SelectMany(command => Section(command, [.. path, command.Name]).Concat(Sections(command, [.. path, command.Name])));

    private static List<string> Section(Command command, string[] path)
    {
        List<string> lines = ["", $"{(path.Length == 1 ? "##" : "###")} {string.Join(' ', path)}", "", Escaped(command.Description)];
        if (command.Action is null && command is not OperationCommand)
        {
            return lines;
        }

        var options = command.Options.Where(option => !option.Hidden).ToLookup(option => Common.Contains(option.Name));
        List<string> usage = ["mailproxy", .. path, .. command.Arguments.Select(WordOf), .. options[true].Select(option => $"[{option.Name}]")];
        if (command is OperationCommand)
        {
            usage.Add("[--api]");
        }

        var arguments = command.Arguments.Select(argument => $"| `{argument.Name}` | {Escaped(argument.Description)} |");
        return [.. lines, "", $"`{string.Join(' ', usage)}`", .. Table(arguments.Concat(options[false].Select(RowOf)))];
    }

    private static string WordOf(Argument argument)
    {
        var word = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{word}]" : word;
    }

    private static string RowOf(Option option)
    {
        if (option.ValueType == typeof(bool))
        {
            return $"| `{option.Name}` | {Escaped(option.Description)} |";
        }

        var values = string.Join(", ", option.GetCompletions(CompletionContext.Empty).Select(item => $"`{item.Label}`"));
        var choice = values.Length > 0 ? $" One of {values}." : "";
        var usual = option.HasDefaultValue && option.GetDefaultValue() is string or ValueType ? $" Default: `{option.GetDefaultValue()}`." : "";
        return $"| `{option.Name} {option.HelpName ?? "VALUE"}` | {Escaped(option.Description)}{choice}{usual} |";
    }

    private static List<string> Table(IEnumerable<string> rows) =>
        rows.ToList() is { Count: > 0 } all ? ["", "| argument or option | meaning |", "|---|---|", .. all] : [];

    private static string Escaped(string? text) => string.Concat((text ?? "").Select(letter => letter switch
    {
        '|' or '*' => $"\\{letter}",
        '<' => "&lt;",
        '\n' => " ",
        _ => $"{letter}",
    })).Replace("__", "\\_\\_", StringComparison.Ordinal);
}
