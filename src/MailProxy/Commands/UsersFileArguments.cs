namespace MailProxy.Commands;

/// <summary>
/// The options of commands that change the users' file. The operator gives either the path of the users' file, or a proxy's configuration that contains this
/// path.
/// </summary>
internal sealed class UsersFileArguments
{
    private readonly ConfigArguments _config = ConfigArguments.OfOperator();
    private readonly Option<FileInfo?> _users = new("--users") { Description = "The users' file. Default: the one that the proxy's configuration names." };

    public void AddTo(Command command)
    {
        command.Options.Add(_users);
        _config.AddTo(command);
    }

    /// <summary>The proxy's configuration; null if the operator named only the users' file.</summary>
    /// <exception cref="InvalidConfigurationException">The configuration cannot be read.</exception>
    public ProxyConfig? Configuration(ParseResult parsed) => parsed.GetValue(_users) is not null && !_config.IsNamed(parsed)
        ? null
        : ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(_config.AnnouncedFile(parsed), _config.Overrides(parsed));

    /// <exception cref="InvalidConfigurationException">The configuration names no users' file.</exception>
    public UsersFile File(ParseResult parsed, ProxyConfig? config) => parsed.GetValue(_users) is { } named
        ? new UsersFile(named.FullName, config?.Directory.File.DefaultDomain ?? "", config?.Directory.RecipientDelimiter)
        : UsersFile.Of(config!, _config.File(parsed));

    /// <summary>Runs a change of the users' file, and gives the audit a line if it succeeds.</summary>
    /// <param name="command">The words for the audit. Null if nothing is changed.</param>
    public Task<int> ChangeAsync(ParseResult parsed, string? command, Func<UsersFile, ProxyConfig?, Task<int>> change) => RunAsync(async () =>
    {
        var config = Configuration(parsed);
        var file = File(parsed, config);
        if (command is not null)
        {
            Setup.Cluster.InstalledCopy.RequireOriginal(file.Path);
        }

        var exit = await change(file, config);
        if (exit == 0 && command is not null)
        {
            await TerminalAudit.NoteAsync(config, _config.File(parsed), command);
        }

        return exit;
    });

    /// <summary>Runs a command and returns its exit code. Errors in files are printed as one sentence.</summary>
    public static async Task<int> RunAsync(Func<Task<int>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception exception) when (exception is InvalidConfigurationException or IOException or UnauthorizedAccessException)
        {
            return await CommandOutput.RefuseAsync(exception.Message);
        }
        catch (OperationCanceledException)
        {
            return await CommandOutput.RefuseAsync("Interrupted. Nothing was changed.");
        }
    }
}
