namespace MailProxy.Configuration;

/// <summary>Where a proxy keeps what must outlast a restart, if its settings name no file.</summary>
internal static class StateFiles
{
    /// <summary>The setting that an empty value switches off, so that only a missing one gets the default.</summary>
    public const string RoutesSetting = "Routing:LastGood:File";

    /// <summary>Fills in the default files. They have the node's name, because several nodes may share a folder.</summary>
    /// <param name="file">The configuration file.</param>
    public static void FillIn(ProxyConfig config, string file, bool namesRoutes)
    {
        if (config.Routing.LockFile.Length == 0)
        {
            config.Routing.LockFile = Path.Join(FolderOf(file), $"locks-{config.Node.Name}");
        }

        if (config.Routing.Mode == RoutingMode.Consul && !namesRoutes)
        {
            config.Routing.LastGood.File = DefaultRoutesOf(config, file);
        }
    }

    /// <summary>
    /// The folder for the files that a node shares with operators' commands: set-aside mail and the audit. It must not depend on
    /// the environment, which a command at a terminal does not share with the service.
    /// </summary>
    public static string SharedFolderOf(ProxyConfig config, string file)
    {
        var routes = config.Routing.LastGood.File;
        var isNamed = routes.Length > 0 && routes != DefaultRoutesOf(config, file);
        return FolderBeside(isNamed ? routes : file);
    }

    private static string DefaultRoutesOf(ProxyConfig config, string file) => Path.Join(FolderOf(file), $"routing-{config.Node.Name}.json");

    // systemd separates several folders by colons.
    private static string FolderOf(string file) =>
        Environment.GetEnvironmentVariable("STATE_DIRECTORY")?.Split(':') is [{ Length: > 0 } first, ..] ? Path.GetFullPath(first) : FolderBeside(file);

    private static string FolderBeside(string file)
    {
        var path = Path.GetFullPath(file);

        // Neither the service nor a container may write below /etc, and 'apt purge' deletes the configuration's folder.
        return path.StartsWith("/etc/", StringComparison.Ordinal) ? "/var/lib/mailproxy" : Path.GetDirectoryName(path)!;
    }
}
