namespace MailProxy.Commands;

/// <summary>The program's command line. The exit code is 0 for success, 1 for failure and 2 for wrong usage.</summary>
internal static class MailProxyCommand
{
    private const string Description = "MailProxy: the proxy tier in front of mail store clusters.";

    /// <param name="hangUp">If a node runs this command for a client of the admin API, this token is cancelled when the client disconnects.</param>
    public static async Task<int> RunAsync(string[] args, CancellationToken hangUp = default)
    {
        var remote = new RemoteOptions();
        var parsed = Terminal.IsRemote ? ParseRemote(args) : Create(remote).Parse(args);
        if (parsed.Errors.Count == 0 && !Terminal.IsRemote && remote.Url(parsed) is { } url)
        {
            return await remote.RunAsync(parsed, url, args, hangUp);
        }

        return await InvokeAsync(parsed, Terminal.Out, Terminal.Error, hangUp);
    }

    /// <summary>Runs <c>mailproxy proxy</c>. It does not set up the other commands, because their code would take megabytes of memory.</summary>
    public static Task<int> RunProxyAsync(string[] args) =>
        InvokeAsync(new RootCommand(Description) { CreateProxy() }.Parse(args), Console.Out, Console.Error, CancellationToken.None);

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
            NodeCommand.Create<StoreConfig>(
                "store", "Run one reference store node, or work on its mail.", PairedStoreHost.StartAsync,
                StoreBackupCommand.CreateBackup(), StoreBackupCommand.CreateRestore(), StoreArchiveCommand.Create(),
                StoreConvertCommand.Create(), StoreImportCommand.Create(), StorePromoteCommand.Create(), StoreRepairCommand.CreateVerify(),
                StoreRepairCommand.CreateRepair()),
            CheckCommand.Create(),
            RouteCommand.Create(),
            new Command("user", "Commands about one user, for example why the user cannot log in.")
            {
                UserWhyCommand.Create(),
                UserAddCommand.Create(),
                UserPasswordCommand.Create(),
                UserTestCommand.Create(),
                UserFlushCommand.Create(),
                UserMoveCommand.Create(),
                UserHoldCommand.CreateHold(),
                UserHoldCommand.CreateRelease(),
                UserUnblockCommand.Create(),
            },
            ImportCommand.Create(),
            SessionsCommand.Create(),
            LoginsCommand.Create(),
            TraceCommand.Create(),
            ProxiesCommand.Create(),
            CertificatesCommand.Create(),
            StoresCommand.Create(),
            ServersCommand.Create(),
            SlotsCommand.Create(),
        };
        remote.AddTo(root);
        return root;
    }

    private static async Task<int> InvokeAsync(ParseResult parsed, TextWriter output, TextWriter error, CancellationToken hangUp)
    {
        // The command line library must not end the process after a signal. A node handles signals itself, and may need minutes to stop.
        var exit = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null, Output = output, Error = error }, hangUp);
        return parsed.Errors.Count > 0 ? 2 : exit;
    }

    private static Command CreateProxy() => NodeCommand.Create<ProxyConfig>("proxy", "Run one proxy node.", ProxyHost.StartAsync);
}
