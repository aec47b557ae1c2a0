using MailProxy.Dev;
using MailProxy.Moves.Copying;
using MailProxy.StoreReading;

namespace MailProxy.Commands;

/// <summary>For commands that move users: reads a proxy's configuration, and connects to Consul, the directory and the stores.</summary>
internal static class MoveContextFactory
{
    /// <exception cref="InvalidConfigurationException">The configuration has errors.</exception>
    /// <exception cref="MailProxy.Transport.Tls.CertificateFileException">A certificate cannot be read.</exception>
    /// <exception cref="MailProxy.Routing.Consul.ConsulException">The address of Consul is not valid.</exception>
    /// <exception cref="MoveException">The configuration has static routes, so no user can be moved.</exception>
    public static MoveContext Create(string file, IReadOnlyList<string> overrides)
    {
        var config = OperatorConfig.Load(file, overrides);
        if (config.Routing.Mode != RoutingMode.Consul)
        {
            throw new MoveException($"{file}: Routing:Mode is static, so users cannot be moved. Moves need routes from Consul.");
        }

        var tls = CredentialFiles.Load(config.Stores.Tls);
        var copying = new CopyTools(
            DevBanner.IsOwnProgram ? [Environment.ProcessPath!] : [Environment.ProcessPath!, DevBanner.Library], Path.GetFullPath(file),
            (store, user, cancel) => ImapMailReader.LogInAsync(config, tls, store, user, TimeProvider.System, cancel));
        return new MoveContext(new MoveConnections(config.Consul, config.Directory, tls.ClientCertificate, tls.Authorities), copying, TimeProvider.System);
    }
}
