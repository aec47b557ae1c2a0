using Microsoft.Extensions.Configuration;

namespace MailProxy.Nodes.Configuration;

/// <summary>
/// Reads a configuration. Values on the command line (<c>--set Section:Key=value</c>) take precedence over the environment (<c>MAILPROXY__Section__Key</c>).
/// The environment takes precedence over the file. All errors are reported at once.
/// </summary>
public static class ConfigurationLoader
{
    public const string EnvironmentPrefix = "MAILPROXY__";

    // A file with one of these names at its top level is a users' file, not a node's configuration.
    private static readonly string[] OfUsers = ["users", "domains", "aliases"];

    /// <summary>Reads and validates a configuration. Relative paths in the file are resolved against the file's folder.</summary>
    /// <param name="overrides">The values of <c>--set</c>.</param>
    /// <param name="review">Finds problems in a valid configuration, which are then reported as warnings. Null to skip this step.</param>
    /// <exception cref="InvalidConfigurationException">The configuration has errors.</exception>
    public static T Load<T>(string file, IReadOnlyList<string> overrides, Func<T, IEnumerable<string>>? review = null)
        where T : class, INodeConfig, new()
    {
        var (errors, warnings) = (new List<string>(), new List<string>());
        var (config, origins, values) = Bind<T>(file, overrides, errors, warnings);
        var unreadable = errors.Select(SettingOrigins.PathOf).ToList();

        // If a value cannot be read, its setting keeps the default. Validation errors about that default are left out, because the unreadable value is already
        // reported as an error.
        errors.AddRange(config.Validate().Where(error => !unreadable.Exists(path => SettingNames.IsAtOrBelow(SettingOrigins.PathOf(error), path))));
        if (errors.Count > 0)
        {
            throw new InvalidConfigurationException(file, origins.Place(errors));
        }

        config.FillIn(file, isSet: path => values[path] is not null);
        foreach (var warning in origins.Place(warnings.Concat(review?.Invoke(config) ?? [])))
        {
            config.Warnings.Add(warning);
        }

        return config;
    }

    /// <summary>
    /// Reads a configuration without validating it, for commands that need only a few settings. Validation would report missing files, although the command may
    /// be about to create them.
    /// </summary>
    /// <param name="withEnvironment">False for the configuration of another machine.</param>
    public static T LoadWithoutValidation<T>(string file, IReadOnlyList<string> overrides, bool withEnvironment = true)
        where T : class, INodeConfig, new() => Bind<T>(file, overrides, [], [], withEnvironment).Config;

    /// <summary>Reads a configuration whose names and values can all be read. It need not be valid, and the files that it names need not exist.</summary>
    /// <exception cref="InvalidConfigurationException">A name or value cannot be read.</exception>
    public static T LoadAsWritten<T>(string file, IReadOnlyList<string> overrides)
        where T : class, INodeConfig, new()
    {
        List<string> errors = [];
        var (config, origins, _) = Bind<T>(file, overrides, errors, []);
        return errors.Count == 0 ? config : throw new InvalidConfigurationException(file, origins.Place(errors));
    }

    /// <summary>True for the file of <c>mailproxy init cluster</c>.</summary>
    public static bool IsClusterFile(ConfigFile read) => read.Has("Machines");

    /// <summary>Finds out from a file's sections whether it is the configuration of a store, and not of a proxy.</summary>
    /// <exception cref="InvalidConfigurationException">The file cannot be read.</exception>
    public static bool IsOfStore(string file)
    {
        // Settings in the environment are ignored here, because they may belong to another node on the same machine.
        var read = ConfigFile.Read(file);
        RefuseOtherFile(file, read);
        return read.Has("Store");
    }

    private static (T Config, SettingOrigins Origins, IConfiguration Values) Bind<T>(
        string file, IReadOnlyList<string> overrides, List<string> errors, List<string> warnings, bool withEnvironment = true)
        where T : class, INodeConfig, new()
    {
        var read = ConfigFile.Read(file);
        RefuseOtherFile(file, read);
        errors.AddRange(read.Errors);
        var values = ReadOverrides(overrides, errors);
        var sources = new ConfigurationBuilder().AddInMemoryCollection(read.Values);
        if (withEnvironment)
        {
            sources.AddEnvironmentVariables(EnvironmentPrefix);
        }

        var root = sources.AddInMemoryCollection(values).Build();
        EnvironmentReferences.Expand(root, errors);
        new ConfigurationChecker(root, typeof(T), errors, warnings).Check();
        var config = new T();
        Without(root, [.. errors.Select(SettingOrigins.PathOf)]).Bind(config);
        ConfigPaths.Resolve(config, Path.GetDirectoryName(file)!);
        return (config, new SettingOrigins(read, values, root), root);
    }

    private static void RefuseOtherFile(string file, ConfigFile read)
    {
        if (IsClusterFile(read))
        {
            throw new InvalidConfigurationException(
                file, ["this file describes a cluster, not one node. Name a node's configuration, such as /etc/mailproxy/proxy.json on a proxy."]);
        }

        if (Array.Exists(OfUsers, read.Has) && !read.Has("Node"))
        {
            throw new InvalidConfigurationException(
                file, ["this is a users' file, not a configuration. Name the configuration of the proxy that has this file in Directory:File:Path: both are checked then."]);
        }
    }

    private static Dictionary<string, string?> ReadOverrides(IReadOnlyList<string> overrides, List<string> errors)
    {
        var values = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var text in overrides)
        {
            var equals = text.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                errors.Add("--set: write it as Section:Key=value.");
                continue;
            }

            values[text[..equals]] = text[(equals + 1)..];
        }

        return values;
    }

    private static IConfigurationRoot Without(IConfigurationRoot root, List<string> unreadable) => unreadable.Count == 0
        ? root
        : new ConfigurationBuilder()
            .AddInMemoryCollection(root.AsEnumerable().Where(entry => !unreadable.Exists(path => SettingNames.IsAtOrBelow(entry.Key, path))))
            .Build();
}

/// <summary>A configuration cannot be used. The message lists all errors, one on each line.</summary>
public sealed class InvalidConfigurationException(string source, IReadOnlyList<string> errors)
    : Exception($"{source}: {Amount.Of(errors.Count, "error")}\n{string.Join('\n', errors.Select(error => "  " + error))}")
{
    /// <summary>All errors, each in the form <c>SETTING: what to do</c>.</summary>
    public IReadOnlyList<string> Errors => errors;
}
