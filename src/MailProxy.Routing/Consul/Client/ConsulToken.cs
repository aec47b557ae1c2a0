namespace MailProxy.Routing.Consul.Client;

/// <summary>
/// The ACL token for Consul, from the options or a file. The file is read again when Consul refuses a request, because the token may have been replaced.
/// </summary>
internal sealed class ConsulToken(ConsulOptions options)
{
    // A token is a UUID or a JWT, so a file above this size must be the wrong file.
    private const int MaxTokenBytes = 16 * 1024;

    private volatile string? _known = options.TokenFile.Length == 0 ? options.Token : null;

    /// <summary>Returns the token, or null if no token is configured.</summary>
    public string? Read()
    {
        var token = _known ??= ReadFile();
        return token.Length == 0 ? null : token;
    }

    /// <summary>Reads the file again, and returns true if it has another token than the one that Consul has refused.</summary>
    public bool IsReplaced(string? refused)
    {
        if (options.TokenFile.Length != 0)
        {
            _known = null;
        }

        return Read() != refused;
    }

    private string ReadFile()
    {
        try
        {
            if (new FileInfo(options.TokenFile).Length > MaxTokenBytes)
            {
                throw new ConsulException(
                    ConsulFault.Denied, $"the token file {options.TokenFile} is larger than {MaxTokenBytes} bytes: is it the right file?");
            }

            return SecretFile.Text(options.TokenFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConsulException(ConsulFault.Denied, $"the token file {options.TokenFile} cannot be read: {e.Message}", 0, e);
        }
    }
}
