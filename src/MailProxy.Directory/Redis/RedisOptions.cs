namespace MailProxy.Directory.Redis;

/// <summary>The settings in the section <c>Shared</c>: a Redis server in which all proxies keep shared counts of wrong passwords and of sessions.</summary>
public sealed class RedisOptions
{
    internal const int DefaultPort = 6379;

    // The minimum length of the secret key in characters: 128 bits in hexadecimal, as 'openssl rand -hex 16' writes them.
    private const int ShortestKey = 32;

    /// <summary>
    /// Addresses of one Redis or Valkey server and of its replicas, each as host or host:port. The default port is 6379. Clusters are not supported. Empty:
    /// each proxy counts wrong passwords and sessions by itself.
    /// </summary>
    public List<string> Servers { get; set; } = [];

    /// <summary>User name at the server (ACL). Empty: the default user.</summary>
    public string User { get; set; } = "";

    /// <summary>File with the server's password on its first line. Empty: no password.</summary>
    public string PasswordFile { get; set; } = "";

    /// <summary>
    /// File whose first line is a secret of at least 32 characters (openssl rand -base64 32). All proxies must have the same secret. The server gets names,
    /// addresses and passwords only as hashes that are made with this secret. A new secret resets the counts.
    /// </summary>
    public string KeyFile { get; set; } = "";

    /// <summary>How long a login waits for the server. If the server does not answer in time, the proxy uses only its own counts.</summary>
    /// <remarks>The default timeout is long enough, because a server nearby answers within a millisecond.</remarks>
    [Range(typeof(TimeSpan), "00:00:00.01", "00:00:01")]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMilliseconds(100);

    public bool IsOn => Servers.Count > 0;

    public IEnumerable<string> Validate(string path)
    {
        if (!IsOn)
        {
            yield break;
        }

        foreach (var server in Servers)
        {
            if (!TryParse(server, out _))
            {
                yield return $"{path}:{nameof(Servers)}: '{server}' is not of the form host or host:port.";
            }
        }

        if (FirstLine(KeyFile, out var key) is { } problem)
        {
            yield return $"{path}:{nameof(KeyFile)}: {problem}; write one with 'openssl rand -base64 32' and give all nodes the same.";
        }
        else if (key.Length < ShortestKey)
        {
            yield return $"{path}:{nameof(KeyFile)}: the first line of '{KeyFile}' has {key.Length} characters; give at least {ShortestKey}, as 'openssl rand -base64 32' writes.";
        }

        if (PasswordFile.Length > 0 && SecretFile.FindProblem(PasswordFile) is { } trouble)
        {
            yield return $"{path}:{nameof(PasswordFile)}: {trouble}; it has to be the server's password.";
        }

        foreach (var error in SettingRanges.Validate(this, path))
        {
            yield return error;
        }
    }

    /// <summary>
    /// Reads the first line of a file, without blanks at its ends. Returns null if the file was read, and otherwise the reason why it cannot be read.
    /// </summary>
    internal static string? FirstLine(string path, out string line)
    {
        line = "";
        if (path.Length == 0)
        {
            return "names no file";
        }

        try
        {
            line = SecretFile.Line(path).Trim();
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"'{path}' cannot be read: {exception.Message}";
        }
    }

    internal static bool TryParse(string server, out EndPoint endPoint)
    {
        endPoint = new IPEndPoint(IPAddress.None, 0);
        if (IPEndPoint.TryParse(server, out var address))
        {
            endPoint = address.Port == 0 ? new IPEndPoint(address.Address, DefaultPort) : address;
            return true;
        }

        var colon = server.LastIndexOf(':');
        var (host, port) = colon < 0 ? (server, DefaultPort) : (server[..colon], int.TryParse(server.AsSpan(colon + 1), out var number) ? number : 0);
        if (Uri.CheckHostName(host) is not (UriHostNameType.Dns or UriHostNameType.IPv4) || port is < 1 or > 65535)
        {
            return false;
        }

        endPoint = new DnsEndPoint(host, port);
        return true;
    }
}
