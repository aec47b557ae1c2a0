namespace MailProxy.Directory.Providers.OAuth;

/// <summary>Verifies tokens, either with the issuer's public keys or by asking the issuer.</summary>
internal interface ITokenVerifier : IAsyncDisposable
{
    /// <summary>The reason why no token can be verified at the moment, or null if tokens can be verified.</summary>
    string? Unreadiness { get; }

    /// <summary>A warning for the operator while tokens can still be verified, or null if there is no warning.</summary>
    string? Notice { get; }

    /// <summary>A number that changes whenever the issuer's keys change.</summary>
    long Version { get; }

    /// <summary>Connects to the issuer. If the issuer cannot be reached, further attempts follow in the background.</summary>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Verifies the token that a client sent to log in. Throws only if the verification is cancelled.</summary>
    Task<TokenVerdict> VerifyAsync(string token, AuthenticationRequest login, CancellationToken cancellationToken);
}
