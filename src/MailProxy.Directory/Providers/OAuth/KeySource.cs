namespace MailProxy.Directory.Providers.OAuth;

/// <summary>Loads the issuer's public keys from a file or a URL. If neither is configured, the URL is taken from the issuer's discovery document.</summary>
internal sealed class KeySource(OAuthOptions options, IssuerClient client)
{
    public async Task<KeySet> LoadAsync(CancellationToken cancellationToken)
    {
        if (options.KeyFile.Length > 0)
        {
            return await ReadFileAsync(cancellationToken);
        }

        var url = options.JwksUrl.Length > 0 ? new Uri(options.JwksUrl) : await DiscoverAsync(options.Discovery!, cancellationToken);
        return Named(url.GetLeftPart(UriPartial.Path), await client.GetAsync(url, cancellationToken));
    }

    private async Task<Uri> DiscoverAsync(Uri discovery, CancellationToken cancellationToken)
    {
        var document = TokenClaims.TryParse(await client.GetAsync(discovery, cancellationToken))
            ?? throw new IssuerFaultException($"{discovery}: its answer is not a JSON object");

        // The document must name the configured issuer (OpenID Connect Discovery 4.3), so that one issuer cannot publish keys for another.
        if (!TenantIssuer.IsNamed(document.Text("issuer"), options.Issuer))
        {
            throw new IssuerFaultException(
                $"{discovery}: it is the configuration of '{HeaderText.Printable(document.Text("issuer") ?? "?", 100)}', not of '{options.Issuer}' ({nameof(options.Issuer)})");
        }

        var keys = document.Text("jwks_uri") ?? throw new IssuerFaultException($"{discovery}: it has no jwks_uri");
        return OAuthOptionsValidator.ProblemOfUrl(keys, options.AllowHttp) is { } problem
            ? throw new IssuerFaultException($"{discovery}: its jwks_uri {problem}") : new Uri(keys);
    }

    private async Task<KeySet> ReadFileAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Named(options.KeyFile, await System.IO.File.ReadAllBytesAsync(options.KeyFile, cancellationToken));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IssuerFaultException($"{options.KeyFile}: {exception.Message}");
        }
    }

    private static KeySet Named(string name, byte[] json)
    {
        try
        {
            return KeySet.Parse(json);
        }
        catch (IssuerFaultException exception)
        {
            throw new IssuerFaultException($"{name}: {exception.Message}");
        }
    }
}

/// <summary>
/// The issuer cannot be reached or its answer is not valid, so it is unknown whether a token is valid. The exception's message is for the operator.
/// </summary>
internal sealed class IssuerFaultException(string message) : Exception(message);
