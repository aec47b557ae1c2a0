namespace MailProxy.Dev;

/// <summary>Writes the configuration files of the cluster's nodes. Each start writes them again, because ports may have changed.</summary>
internal static class DevNodeFile
{
    private static readonly JsonSerializerOptions Json = new() { WriteIndented = true };

    /// <summary>The proxy's file, which operators' commands read. The proxy itself does not need it.</summary>
    public static void Write(string path, ProxyConfig config) => Write(
        path,
        new
        {
            Node = new { config.Node.Name, config.Node.HostName, config.Node.Address },
            Listeners = config.Listeners.Select(
                listener => new { Protocol = listener.Protocol.ToString(), listener.Address, listener.Port, Tls = listener.Tls.ToString() }),
            Tls = new { config.Tls.Certificate, config.Tls.Key },
            Authentication = new { ClearText = config.Authentication.ClearText.ToString() },
            Directory = new { config.Directory.Provider, File = new { config.Directory.File.Path } },
            Consul = new { config.Consul.Address },
            Stores = new
            {
                Login = config.Stores.Login.ToString(),
                Tls = new { config.Stores.Tls.Authorities, config.Stores.Tls.ClientCertificate, config.Stores.Tls.ClientKey },
            },
            Admin = new { config.Admin.Address, config.Admin.Port, config.Admin.TokenFile },
            Http = new { config.Http.Listen, config.Http.Admin, config.Http.AgentCheck },
        });

    /// <summary>A store's file, which its process reads.</summary>
    public static void Write(string path, StoreConfig config, string logLevel) => Write(
        path,
        new
        {
            Node = new { config.Node.Name, config.Node.HostName, config.Node.Address },
            Log = new { Level = logLevel },
            Store = new { config.Store.Data },
            Listeners = config.Listeners.Select(
                listener => new { Protocol = listener.Protocol.ToString(), listener.Address, listener.Port, Tls = listener.Tls.ToString() }),
            Tls = new { config.Tls.Certificate, config.Tls.Key, config.Tls.ClientAuthorities, config.Tls.RequireClientCertificate },
            Access = new { config.Access.TrustedClients, config.Access.TrustedStores },
            Moves = new { config.Moves.Authorities, config.Moves.ClientCertificate, config.Moves.ClientKey },
            Consul = new { config.Consul.Address },
        });

    private static void Write(string path, object content)
    {
        var draft = path + ".new";
        File.WriteAllText(draft, JsonSerializer.Serialize(content, Json));
        File.Move(draft, path, overwrite: true);
    }
}
