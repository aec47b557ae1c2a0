using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Hosting.Admin;

/// <summary>The token and certificates of the admin API, which are read again when their files change.</summary>
internal sealed class AdminAccess : IDisposable
{
    private readonly FollowedFile<AdminToken>? _token;
    private readonly FollowedFile<AdminToken>? _readToken;
    private readonly FollowedFile<OperatorsFile>? _operators;
    private readonly ServerTlsFiles? _tls;
    private readonly NodeTrust _nodes;
    private readonly ILogger _logger;

    /// <exception cref="CertificateFileException">A file cannot be used.</exception>
    public AdminAccess(AdminOptions options, ILogger logger, TimeProvider time)
    {
        _token = options.TokenFile.Length == 0 ? null : new FollowedFile<AdminToken>(options.TokenFile, AdminTokenFile.Load, logger, time);
        _readToken = options.ReadTokenFile.Length == 0 ? null : new FollowedFile<AdminToken>(options.ReadTokenFile, AdminTokenFile.Load, logger, time);
        _operators = options.OperatorsFile.Length == 0 ? null : new FollowedFile<OperatorsFile>(options.OperatorsFile, OperatorsFile.Load, logger, time);
        _tls = options.ToTls() is { } tls ? new ServerTlsFiles(tls, logger, time) : null;
        _nodes = new(logger, time);
        _logger = logger;
        Use(options);
    }

    /// <summary>The token that clients must send; null if they need none.</summary>
    public AdminToken? Token => _token?.Current;

    /// <summary>The token of clients with read-only access; null if there is none.</summary>
    public AdminToken? ReadToken => _readToken?.Current;

    public IReadOnlyList<NamedToken> Operators => _operators?.Current.Tokens ?? [];

    /// <summary>Gives the TLS options for each handshake; null if the admin API does not use TLS.</summary>
    public Func<ConnectionContext, SslServerAuthenticationOptions>? Tls => _tls is null ? null : Handshake;

    /// <summary>The reason why a changed token or certificate file was rejected; null if no file was rejected.</summary>
    public string? Refusal => _token?.Refusal ?? _readToken?.Refusal ?? _operators?.Current.Problem ?? _tls?.Refusal ?? _nodes.Refusal;

    /// <summary>Null if the admin API does not use TLS.</summary>
    public ServerTls? Server => _tls?.Tls;

    /// <summary>Applies the settings that need no restart.</summary>
    /// <exception cref="CertificateFileException">A file cannot be used.</exception>
    public void Use(AdminOptions options) => _nodes.Use(options);

    /// <inheritdoc cref="NodeTrust.RoleOf"/>
    public AdminRole? RoleOfNode(X509Certificate2 verified) => _nodes.RoleOf(verified);

    public void Reload()
    {
        _nodes.Reload();
        _token?.Reload();
        _readToken?.Reload();
        _operators?.Reload();
        _tls?.Reload();
    }

    public void Dispose()
    {
        _token?.Dispose();
        _readToken?.Dispose();
        _operators?.Dispose();
        _tls?.Dispose();
        _nodes.Dispose();
    }

    private SslServerAuthenticationOptions Handshake(ConnectionContext connection)
    {
        var options = new SslServerAuthenticationOptions
        {
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            ServerCertificateContext = _tls!.Tls.CertificateFor(null),
        };
        var (ofOperators, ofNodes) = (_tls.Tls.Current.ClientAuthorities, _nodes.Authorities);
        if (ofOperators is null && ofNodes is null)
        {
            return options;
        }

        options.ClientCertificateRequired = true;
        options.CertificateChainPolicy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            TrustMode = X509ChainTrustMode.CustomRootTrust,
        };
        options.CertificateChainPolicy.CustomTrustStore.AddRange(ofOperators ?? []);
        options.CertificateChainPolicy.CustomTrustStore.AddRange(ofNodes ?? []);

        // A resumed TLS session would skip the check of the client's certificate, even after a change of the trusted CAs.
        options.AllowTlsResume = false;
        if (ofOperators is null)
        {
            // People have only a token.
            options.RemoteCertificateValidationCallback = (_, shown, _, errors) => shown is null || errors == SslPolicyErrors.None;
            options.ServerCertificateContext = _nodes.NamingAuthorities(options.ServerCertificateContext!, ofNodes!);
        }
        else
        {
            options.RemoteCertificateValidationCallback =
                (_, _, chain, errors) => errors == SslPolicyErrors.None && Admit(connection, chain!, ofOperators, ofNodes);
        }

        return options;
    }

    private bool Admit(ConnectionContext connection, X509Chain chain, X509Certificate2Collection ofOperators, X509Certificate2Collection? ofNodes)
    {
        // The operators' CRLs say nothing about a CA that signs only nodes.
        var root = chain.ChainElements[^1].Certificate;
        if (Has(ofNodes) && !Has(ofOperators))
        {
            return true;
        }

        var refusal = _tls!.Tls.Admit(connection, chain);
        if (refusal is not null)
        {
            _logger.LogWarning("Admin connection from {Client} refused: {Reason}", connection.RemoteEndPoint, refusal);
        }

        return refusal is null;

        bool Has(X509Certificate2Collection? authorities) => authorities?.Any(one => one.GetPublicKeyString() == root.GetPublicKeyString()) == true;
    }
}
