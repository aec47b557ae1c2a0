using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Nodes.Reloading;

/// <summary>
/// Reads a node's configuration again, and applies the changes that need no restart, without ending sessions. If the configuration has errors, nothing changes.
/// Only one reload runs at a time.
/// </summary>
/// <param name="source">The configuration file; null to read only certificates and keys again.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore holds no wait handle, and a signal may still ask for a reload while the node stops.")]
public abstract class NodeReload<TConfig>(string name, TConfig first, ConfigSource<TConfig>? source, TimeProvider time, ILogger logger) : IAsyncDisposable
    where TConfig : class, INodeConfig
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(4);

    private readonly SemaphoreSlim _turn = new(1);
    private FileFollower? _follower;
    private FileFollower? _secrets;
    private volatile string? _secretsNotice;
    private volatile TConfig _running = first;
    private volatile string? _notice;
    private volatile string[] _late = [];

    /// <summary>The configuration in use. Changed settings that need a restart still have their old values here.</summary>
    public TConfig Running => _running;

    /// <summary>Says why some or all settings in the configuration file are not in effect. Null if all settings are in effect.</summary>
    public string? Notice => _notice ?? _secretsNotice ?? (_late is [_, ..] late ? $"these changes need a restart: {string.Join(", ", late)}" : null);

    /// <summary>Begins to follow the configuration file and the files with its secrets, and reads them again when they change.</summary>
    public void Follow()
    {
        _follower = source is null ? null : new FileFollower(() => [source.File], Within, () => _ = RunAsync(isAsked: false), time);
        _secrets = new FileFollower(
            () => Passwords().Concat(TrustFilesOf(_running).Where(file => file.Length > 0)), Within, () => _ = ReadSecretsAsync(), time);

        // From here on, each file has a last good password, also if no connection has needed it yet.
        foreach (var file in Passwords().Where(file => SecretFile.FindProblem(file) is null))
        {
            SecretFile.CurrentPassword(file);
        }
    }

    /// <summary>Reads the configuration again. Never throws: errors are logged and returned.</summary>
    /// <param name="isAsked">
    /// True if an operator has asked for the reload. In that case, certificates, keys and passwords are read again even if the configuration has not changed.
    /// </param>
    public async Task<AdminReload> RunAsync(bool isAsked)
    {
        await _turn.WaitAsync();
        IReadOnlyList<string> unused = [];
        try
        {
            unused = isAsked ? ReadFiles() : [];
            var told = source is null ? Told([], [], []) : await ReadAsync(source, isAsked);
            return told with { Problems = [.. unused, .. told.Problems] };
        }
        catch (InvalidConfigurationException exception)
        {
            return Refuse(exception.Errors, unused);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Refuse([exception.Message], unused);
        }
        catch (Exception exception)
        {
            // A reload often runs on the thread of a timer or signal, where an exception would end the process.
            logger.LogError(exception, "Reading the configuration again failed");
            _notice = "reading the configuration again failed; the log says more";
            return Told([], [], ["internal error; the log says more"]);
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _follower?.Dispose();
        _secrets?.Dispose();

        // Waits for a running reload. The semaphore is never released, so that no other reload can begin.
        await _turn.WaitAsync();
        GC.SuppressFinalize(this);
    }

    private async Task<AdminReload> ReadAsync(ConfigSource<TConfig> from, bool isAsked)
    {
        var next = from.Load();
        var changes = SettingChanges.Between(_running, next).ToLookup(path => IsLate(path, next));
        string[] applied = [.. changes[false]];
        string[] late = [.. changes[true]];
        Keep(next);

        // Settings that need a restart keep their old values, while other settings get new values. Old and new values may conflict, so they are validated
        // together. For example, a new login method may need a new certificate.
        string[] errors =
            [.. next.Validate().Select(error => $"{error} (Because {string.Join(", ", late)} can only change with a restart: restart the node.)")];
        if (errors.Length > 0)
        {
            return Refuse(errors, []);
        }

        // If an operator asked for the reload, the settings are applied even if none has changed, because files with passwords may have changed.
        var problems = applied.Length == 0 && !isAsked ? [] : await ApplyAsync(next, applied);
        if (!next.Warnings.SequenceEqual(_running.Warnings))
        {
            next.LogWarnings(logger);
        }

        (_running, _late) = (next, late);
        _notice = problems.Count == 0 ? null : $"not all of '{from.File}' is in use: {string.Join("; ", problems)}";
        Log(applied, late);
        return Told(applied, late, problems) with { Warnings = [.. next.Warnings] };
    }

    protected static bool IsIn(string section, string[] changed) => Array.Exists(changed, path => SettingNames.IsAtOrBelow(path, section));

    /// <summary>Reads certificates and keys again. Returns an error for each file that cannot be used.</summary>
    protected abstract IReadOnlyList<string> ReadFiles();

    /// <summary>Returns the files with passwords that the settings name. An empty string stands for no file.</summary>
    protected abstract IEnumerable<string> PasswordFilesOf(TConfig config);

    /// <summary>Returns the other files that <see cref="UseSecretsAsync"/> reads.</summary>
    protected virtual IEnumerable<string> TrustFilesOf(TConfig config) => [];

    /// <summary>Reads the secrets of <see cref="Running"/> again. Returns the problem of each one whose previous value stays in use.</summary>
    protected abstract Task<IReadOnlyList<string>> UseSecretsAsync();

    /// <summary>Returns true if a changed setting, such as <c>Limits:Idle</c>, needs a restart.</summary>
    protected abstract bool IsLate(string path, TConfig next);

    /// <summary>Restores the old values of all settings that need a restart.</summary>
    protected abstract void Keep(TConfig next);

    /// <summary>
    /// Applies changed settings. An implementation must first do all steps that can throw, so that an exception leaves everything unchanged. The later steps
    /// must not throw; the method returns their problems.
    /// </summary>
    protected abstract Task<IReadOnlyList<string>> ApplyAsync(TConfig next, string[] changed);

    private IEnumerable<string> Passwords() => PasswordFilesOf(_running).Where(file => file.Length > 0).Distinct();

    // The configuration file is not read, so that an error in it does not hold back a new password.
    private async Task ReadSecretsAsync()
    {
        await _turn.WaitAsync();
        List<string> problems = [];
        try
        {
            problems.AddRange(Passwords().Select(SecretFile.FindProblem).OfType<string>());
            problems.AddRange(await UseSecretsAsync());
        }
        catch (Exception exception)
        {
            problems.Add(exception.Message);
        }
        finally
        {
            _turn.Release();
        }

        var said = string.Join("; ", problems);
        _secretsNotice = problems.Count == 0 ? null : $"a changed file cannot be used, so its previous content stays in use: {said}";
        if (problems.Count == 0)
        {
            logger.LogInformation("The files with passwords and CAs were read again");
        }
        else
        {
            logger.LogError("A changed file cannot be used, so its previous content stays in use: {Problems}", said);
        }
    }

    private AdminReload Refuse(IReadOnlyList<string> errors, IReadOnlyList<string> problems)
    {
        _notice = $"'{source!.File}' has errors, so this node could not start again; the previous configuration stays in use: {errors[0]}{(errors.Count == 1 ? "" : $" (and {errors.Count - 1} more)")}";
        logger.LogError("The configuration {Path} has errors, so the previous one stays in use: {Errors}", source.File, string.Join("; ", errors));
        return new AdminReload(name, [], [], errors, problems);
    }

    private AdminReload Told(IReadOnlyList<string> applied, IReadOnlyList<string> late, IReadOnlyList<string> problems) =>
        new(name, applied, late, [], problems);

    private void Log(string[] applied, string[] late)
    {
        if (applied.Length > 0)
        {
            logger.LogInformation("The configuration {Path} was read again: {Settings} changed", source!.File, string.Join(", ", applied));
        }
        else if (late.Length == 0)
        {
            logger.LogInformation("The configuration {Path} is unchanged; the files that it names were read again", source!.File);
        }

        if (late.Length > 0)
        {
            logger.LogWarning("The configuration {Path} was read again; these changes need a restart: {Settings}", source!.File, string.Join(", ", late));
        }
    }
}

/// <param name="Load">Reads the file, and applies settings from the environment and the command line. Throws <see cref="InvalidConfigurationException"/> if the
/// configuration has errors.</param>
public sealed record ConfigSource<TConfig>(string File, Func<TConfig> Load)
{
    /// <summary>The settings of the command line, such as <c>Admin:Port=8083</c>, which replace those in the file.</summary>
    public IReadOnlyList<string> Overrides { get; init; } = [];
}
