namespace MailProxy.Commands;

/// <summary>What the help has beyond the library's text: the commands grouped by task, and examples.</summary>
internal static class CommandHelp
{
    private const int NameColumns = 20;
    private const int FewestTextColumns = 30;

    private static readonly (string Task, string[] Commands)[] Groups =
    [
        ("Set up and run", ["init", "check", "settings", "import", "dev", "proxy", "store"]),
        ("Monitor and troubleshoot", ["status", "traffic", "logins", "sessions", "trace", "mail", "senders", "audit"]),
        ("Users and domains", ["user", "domain", "locks", "route", "locate", "directory"]),
        ("Stores and routes", ["stores", "servers", "slots", "pins", "routes", "jobs", "set-aside"]),
        ("Proxies and operators", ["proxies", "certificates", "operators"]),
    ];

    /// <summary>The arguments of an example, by command.</summary>
    public static IReadOnlyDictionary<string, string> Examples { get; } = new Dictionary<string, string>
    {
        ["check"] = "/etc/mailproxy/proxy.json --connect",
        ["settings"] = "/etc/mailproxy/proxy.json",
        ["init cluster"] = "cluster.json",
        ["status"] = "--json",
        ["sessions"] = "alice@example.org",
        ["sessions kick"] = "alice@example.org",
        ["trace"] = "--user alice@example.org",
        ["mail"] = "--to alice@example.org --since 2h",
        ["locate"] = "alice@example.org",
        ["user why"] = "alice@example.org",
        ["user lock"] = "alice@example.org --reason spam",
        ["user move"] = "alice@example.org store-2 --dry-run",
        ["domain move"] = "example.org store-2 --dry-run",
        ["stores add"] = "store-2 192.0.2.7",
        ["stores drain"] = "store-1 --to store-2 --dry-run",
        ["slots rebalance"] = "--add store-3 --dry-run",
        ["proxies drain"] = "proxy-1",
    };

    /// <summary>Has the library's headings, which the manual page's generator reads. A group's heading is indented by one space.</summary>
    /// <param name="columns">The terminal's width.</param>
    public static IEnumerable<string> OfProgram(Command root, int columns)
    {
        List<string> lines = ["Description:", $"  {root.Description}", "", "Usage:", "  mailproxy [command] [options]", "", "Options:"];
        foreach (var option in root.Options.Where(option => !option.Hidden))
        {
            var names = string.Join(", ", option.Aliases.Where(alias => alias.StartsWith('-')).Order(StringComparer.Ordinal).Append(option.Name));
            var value = option.Arity.MaximumNumberOfValues > 0 ? $" <{option.Name.TrimStart('-')}>" : "";
            lines.AddRange(Row(names + value, option.Description, columns));
        }

        lines.AddRange(["", "Commands:"]);
        foreach (var (task, names) in Groups)
        {
            lines.Add($" {task}");
            foreach (var name in names)
            {
                lines.AddRange(Row(name, root.Subcommands.Single(command => command.Name == name).Description, columns));
            }
        }

        return lines;
    }

    public static IEnumerable<string> ExampleOf(string path) =>
        Examples.TryGetValue(path, out var arguments) ? ["Example:", $"  mailproxy {path} {arguments}"] : [];

    private static IEnumerable<string> Row(string name, string? description, int columns)
    {
        var start = $"  {name}".PadRight(NameColumns);
        var words = new List<string>();
        foreach (var word in (description ?? "").Split(' '))
        {
            if (words.Sum(earlier => earlier.Length + 1) + word.Length >= Math.Max(columns - NameColumns, FewestTextColumns))
            {
                yield return start + string.Join(' ', words);
                start = new string(' ', NameColumns);
                words.Clear();
            }

            words.Add(word);
        }

        yield return start + string.Join(' ', words);
    }
}
