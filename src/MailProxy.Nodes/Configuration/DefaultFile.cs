namespace MailProxy.Nodes.Configuration;

/// <summary>The configuration file that a command uses if the operator did not name one by <c>--config</c>.</summary>
/// <param name="Path">The path of the file; null if there is none.</param>
/// <param name="Looked">A part of an error message: the places where the file was looked for.</param>
public sealed record DefaultFile(string? Path, string Looked)
{
    public const string Variable = "MAILPROXY_CONFIG";

    /// <summary>The path of the configuration if MailProxy was installed as in deploy/README.md.</summary>
    public const string OfSystem = "/etc/mailproxy/proxy.json";

    /// <summary>The path at which <c>mailproxy dev</c> writes its configuration, so that commands in the same folder find the development cluster.</summary>
    public static readonly string OfDev = System.IO.Path.Combine("mailproxy-dev", "proxy.json");

    /// <summary>The same for <c>mailproxy dev --demo</c>.</summary>
    public static readonly string OfDemo = System.IO.Path.Combine("mailproxy-demo", "proxy.json");

    /// <summary>True if the environment variable <see cref="Variable"/> names a file.</summary>
    public static bool IsNamed => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable));

    /// <summary>
    /// Returns the file that the environment variable names, even if the file does not exist. If the variable is not set, returns the first default file that
    /// exists.
    /// </summary>
    /// <param name="folder">The working directory.</param>
    /// <param name="isThere">Returns true if a file exists and may be read.</param>
    public static DefaultFile Find(string? variable, string folder, Func<string, bool> isThere)
    {
        if (!string.IsNullOrEmpty(variable))
        {
            return new DefaultFile(System.IO.Path.GetFullPath(variable, folder), Variable);
        }

        var dev = System.IO.Path.GetFullPath(OfDev, folder);
        return new DefaultFile(
            new[] { dev, System.IO.Path.GetFullPath(OfDemo, folder), OfSystem }.FirstOrDefault(isThere),
            $"{Variable} is not set, and neither {dev} nor {OfSystem} is there (or you may not read it)");
    }

    public static DefaultFile Find() => Find(Environment.GetEnvironmentVariable(Variable), Environment.CurrentDirectory, File.Exists);
}
