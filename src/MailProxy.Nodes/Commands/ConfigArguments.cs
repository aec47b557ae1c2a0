using System.CommandLine;
using MailProxy.Nodes.Reloading;

namespace MailProxy.Nodes.Commands;

/// <summary>
/// The options of all commands that read a configuration. If <c>--config</c> is missing, the command uses the file that <see cref="DefaultFile"/> finds.
/// </summary>
public sealed class ConfigArguments
{
    private readonly Option<FileInfo?> _file;
    private readonly Func<string?>? _missing;

    // The argument that can name the configuration file in place of --config; null if the command has none.
    private readonly Argument<FileInfo?>? _plain;

    private readonly Option<string[]> _set = new("--set")
    {
        Description = "Override one value: Section:Key=value. Repeat as needed. The environment does the same: MAILPROXY__Section__Key.",
        AllowMultipleArgumentsPerToken = false,
    };

    // The function "missing" is called if the operator names no file. It returns the error to print, or null to go on without an error.
    private ConfigArguments(string description, Func<string?>? missing = null, Argument<FileInfo?>? plain = null) =>
        (_file, _missing, _plain) = (new Option<FileInfo?>("--config", "-c") { Description = description }, missing, plain);

    /// <summary>The options of commands that run a node. The operator must name the file, so that a node never starts with the wrong file.</summary>
    public static ConfigArguments OfNode() => new(
        $"The node's configuration file (JSON; comments are allowed). Default: the one that {DefaultFile.Variable} names.",
        () => DefaultFile.IsNamed ? null : $"Name the node's configuration file by --config, or by {DefaultFile.Variable}.");

    /// <summary>The options of <c>mailproxy check</c> and <c>settings</c>, which also take the file as an argument.</summary>
    public static ConfigArguments OfCheck() => new(
        $"The configuration file. {Defaults}",
        () => DefaultFile.Find() is { Path: null } none ? $"Name the configuration file by --config: {none.Looked}." : null,
        new("FILE") { Description = "The same as --config.", Arity = ArgumentArity.ZeroOrOne });

    /// <summary>The options of operators' commands. These commands read a proxy's configuration to find the directory, Consul and the stores.</summary>
    public static ConfigArguments OfOperator() => new($"A proxy's configuration file: its directory, Consul and stores are asked. {Defaults}");

    private static string Defaults => $"Default: {DefaultFile.Variable}, else ./{DefaultFile.OfDev}, which a running dev leaves, else {DefaultFile.OfSystem}.";

    public void AddTo(Command command)
    {
        if (_plain is not null)
        {
            command.Arguments.Add(_plain);
        }

        command.Options.Add(_file);
        command.Options.Add(_set);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_file) is null && (_plain is null || result.GetValue(_plain) is null) && _missing?.Invoke() is { } problem)
            {
                result.AddError(problem);
            }

            // After "--set NAME VALUE", or a value with a blank, the rest is taken for the file. It may be a password, so no error repeats it.
            var overrides = result.GetResult(_set)?.Tokens ?? [];
            foreach (var (index, _) in overrides.Index().Where(one => one.Item.Value.IndexOf('=', StringComparison.Ordinal) <= 0))
            {
                result.AddError($"--set number {index + 1}: write it as Section:Key=value, in one argument.");
            }

            if (overrides.Count > 0 && _plain is not null && result.GetValue(_plain) is { Exists: false })
            {
                result.AddError("There is no file with the name in the argument FILE. If a value of --set has a blank, put it in quotation marks.");
            }
        });
    }

    public bool IsNamed(ParseResult parsed) => parsed.GetValue(_file) is not null;

    public string File(ParseResult parsed) =>
        (_plain is null ? null : parsed.GetValue(_plain)?.FullName) ?? parsed.GetValue(_file)?.FullName ?? DefaultFile.Find().Path
            ?? Path.GetFullPath(DefaultFile.OfDev);

    /// <summary>
    /// Returns the path of the configuration file, for commands that change something. If the operator did not name the file, its path is printed on standard
    /// error. The operator can then notice that the file belongs to the wrong cluster.
    /// </summary>
    public string AnnouncedFile(ParseResult parsed)
    {
        var file = File(parsed);
        if (!IsNamed(parsed) && System.IO.File.Exists(file))
        {
            Console.Error.WriteLine($"Configuration: {file}");
        }

        return file;
    }

    /// <summary>Returns the configuration of a node. The node reads the file again when the file changes.</summary>
    public ConfigSource<TConfig> Source<TConfig>(ParseResult parsed)
        where TConfig : class, INodeConfig, new() =>
        new(File(parsed), () => ConfigurationLoader.Load<TConfig>(File(parsed), Overrides(parsed), config => config.Review()))
        {
            Overrides = Overrides(parsed),
        };

    public IReadOnlyList<string> Overrides(ParseResult parsed) => parsed.GetValue(_set) ?? [];
}
