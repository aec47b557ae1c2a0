namespace MailProxy.Commands;

/// <summary>
/// Provides the proxy's configuration to operators' commands. Normally it is read from the file. If a node runs the command for a client of the admin API, the
/// node's running configuration is used.
/// </summary>
internal static class OperatorConfig
{
    private static readonly AsyncLocal<ProxyConfig?> Running = new();

    /// <summary>Makes <see cref="Load"/> return a node's running configuration for the rest of the caller's async flow.</summary>
    public static void Use(ProxyConfig running) => Running.Value = running;

    /// <exception cref="InvalidConfigurationException">The file has errors.</exception>
    public static ProxyConfig Load(string file, IReadOnlyList<string> overrides) => Running.Value ?? ConfigurationLoader.Load<ProxyConfig>(file, overrides);
}
