namespace MailProxy.Routing.Consul;

/// <summary>Fills empty settings from the environment variables that Consul's own tools read.</summary>
public static class ConsulEnvironment
{
    private const string Ssl = "CONSUL_HTTP_SSL";
    private const string PlainScheme = "http://";

    /// <summary>Returns a copy of the options in which the environment variables fill the empty settings.</summary>
    /// <param name="options">The settings from the configuration, which win over the environment.</param>
    /// <param name="variable">Reads an environment variable.</param>
    public static ConsulOptions Apply(ConsulOptions options, Func<string, string?> variable)
    {
        string From(string configured, string name) => configured.Length != 0 ? configured : variable(name) ?? "";

        var address = From(options.Address, "CONSUL_HTTP_ADDR");
        if (address.Length == 0)
        {
            address = ConsulAddress.Default;
        }

        // If CONSUL_HTTP_SSL is true, HTTPS is used even if CONSUL_HTTP_ADDR begins with http://. This keeps the token from being sent in clear. An address in
        // the configuration overrides both environment variables.
        if (Truth(variable(Ssl)) == true)
        {
            address = options.Address.Length == 0 && address.StartsWith(PlainScheme, StringComparison.OrdinalIgnoreCase)
                ? address[PlainScheme.Length..] : address;
            address = address.Contains("://", StringComparison.Ordinal) ? address : "https://" + address;
        }

        // A token in the configuration wins over a token file in the environment.
        var configuredToken = options.Token.Length != 0;
        return new ConsulOptions
        {
            Address = address,
            Token = From(options.Token, "CONSUL_HTTP_TOKEN"),
            TokenFile = configuredToken ? options.TokenFile : From(options.TokenFile, "CONSUL_HTTP_TOKEN_FILE"),
            CaFile = From(options.CaFile, "CONSUL_CACERT"),
            CaPath = From(options.CaPath, "CONSUL_CAPATH"),
            ClientCertificate = From(options.ClientCertificate, "CONSUL_CLIENT_CERT"),
            ClientKey = From(options.ClientKey, "CONSUL_CLIENT_KEY"),
            ServerName = From(options.ServerName, "CONSUL_TLS_SERVER_NAME"),
            HttpAuth = From(options.HttpAuth, "CONSUL_HTTP_AUTH"),
            Namespace = From(options.Namespace, "CONSUL_NAMESPACE"),
            Partition = From(options.Partition, "CONSUL_PARTITION"),
            Datacenter = options.Datacenter,
            Prefix = options.Prefix,
            StoreServiceName = options.StoreServiceName,
            SessionNode = options.SessionNode,
            WaitTime = options.WaitTime,
            RequestTimeout = options.RequestTimeout,
        }.WithMoreConnections(options.MoreConnections);
    }

    /// <summary>Says what is wrong with CONSUL_HTTP_SSL, or returns null if its value is valid.</summary>
    public static string? SslProblem(Func<string, string?> variable) =>
        variable(Ssl) is { Length: > 0 } text && Truth(text) is null ? $"{Ssl}: '{PrintableText.Of(text)}' is neither true nor false" : null;

    // Consul's own tools accept the same words (Go's strconv.ParseBool).
    private static bool? Truth(string? text) => text switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => null,
    };
}
