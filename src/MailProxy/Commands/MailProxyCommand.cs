using System.CommandLine.Help;
using MailProxy.Store.Hosting.Commands;

namespace MailProxy.Commands;

/// <summary>The program's command line. The exit code is 0 for success, 1 for failure and 2 for wrong usage.</summary>
internal static class MailProxyCommand
{
    private const string Description = "MailProxy: the proxy tier in front of mail store clusters.";

    public static async Task<int> RunAsync(string[] args)
    {
        var remote = new RemoteOptions();
        var root = Create(remote);
        var typed = args;
        args = CommandWords.Translate(root, args);

        // The parser would read a file for "--to @example.org".
        var hasDomain = args.Zip(args.Skip(1)).Any(pair => pair is ("--to" or "--from" or "--reason" or "lock" or "unlock", ['@', ..]));
        var parsed = root.Parse(args, hasDomain ? new ParserConfiguration { ResponseFileTokenReplacer = null } : null);
        var isWrong = UsageError.IsWrong(parsed);
        var (command, url) = (RemoteCommands.Find(parsed), isWrong || parsed.Action is HelpAction ? null : remote.Url(parsed));
        if (url is null && (isWrong || command is null || parsed.Action != command.Action))
        {
            remote.ShortenHelp(isRemote: command is not null || parsed.CommandResult.Command is RootCommand);
            return await InvokeAsync(parsed, typed);
        }

        await using var terminal = Terminal.Open(parsed);
        Task<int> RunOnceAsync(TextWriter output, TextWriter errors) => url is null
            ? command!.RunHereAsync(parsed, output, errors) : remote.RunAsync(parsed, url, [.. args.Where(word => word != WatchLoop.Flag)], output, errors);
        return await (command?.IsWatched(parsed) == true ? WatchLoop.RunAsync(terminal, RunOnceAsync) : RunOnceAsync(terminal ?? Console.Out, Console.Error));
    }

    /// <summary>Runs <c>mailproxy proxy</c>. It does not set up the other commands, because their code would take megabytes of memory.</summary>
    public static Task<int> RunProxyAsync(string[] args)
    {
        var root = new RootCommand(Description) { CreateProxy() };
        return InvokeAsync(root.Parse(CommandWords.Translate(root, args)), args);
    }

    /// <summary>
    /// Parses the command line of a client of the admin API. Response files (<c>@FILE</c>) are not expanded, because a client must not be able to read the
    /// node's files.
    /// </summary>
    public static ParseResult ParseRemote(IReadOnlyList<string> args) =>
        Create(new RemoteOptions()).Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });

    public static RootCommand Create(RemoteOptions remote)
    {
        var root = new RootCommand(Description)
        {
            InitCommand.Create(),
            DevCommand.Create(),
            CreateProxy(),
            StoreCommand.Create(),
            CheckCommand.Create(),
            SettingsCommand.Create(),
            ImportCommand.Create(),
            new Command("user", "Commands about one user, for example why the user cannot log in.") { UserAddCommand.Create(), UserPasswordCommand.Create() },
            OperatorsCommand.Create(),
            new Command("directory", "Commands about the directory of users."),
            new Command("routes", "Commands for a Consul that has lost its data."),
            new Command("domain", "Commands about all users of a domain."),
        };
        OperationCommand.AddAll(root);
        var stores = root.Subcommands.Single(command => command.Name == "stores");
        stores.Subcommands.Add(StoresCommands.CreateRemove());
        remote.AddTo(root);
        return root;
    }

    private static async Task<int> InvokeAsync(ParseResult parsed, string[] typed)
    {
        var command = parsed.CommandResult.Command;
        var wrongUsage = RemoteCommands.Find(parsed)?.Operation.FailureCode ?? 2;
        var isWrong = UsageError.IsWrong(parsed);

        // After a word such as "user" alone, the list of its commands is the best answer.
        var lacksCommand = isWrong && command.Action is null && parsed.UnmatchedTokens.Count == 0 && parsed.Errors.Count == 1;
        if (isWrong && !lacksCommand)
        {
            return await CommandOutput.RefuseAsync(string.Join('\n', UsageError.Lines(parsed, typed)), wrongUsage);
        }

        if (command is RootCommand && (lacksCommand || parsed.Action is HelpAction))
        {
            Print(CommandHelp.OfProgram(command, Console.IsOutputRedirected ? int.MaxValue : Console.WindowWidth));
            return isWrong ? wrongUsage : 0;
        }

        // The command line library must not end the process after a signal. A node handles signals itself, and may need minutes to stop.
        var exit = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
        if (parsed.Action is HelpAction)
        {
            Print(CommandHelp.ExampleOf(RemoteCommands.PathOf(parsed)));
        }

        return isWrong ? wrongUsage : exit;
    }

    private static void Print(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Console.WriteLine(line);
        }
    }

    private static Command CreateProxy() => NodeCommand.Create<ProxyConfig>("proxy", "Run one proxy node.", ProxyHost.StartAsync);
}
