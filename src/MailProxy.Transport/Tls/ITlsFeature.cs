namespace MailProxy.Transport.Tls;

/// <summary>
/// Starts TLS on a connection, immediately (implicit TLS) or after STARTTLS. After a successful handshake, the connection's <c>Transport</c> has new pipes for
/// the decrypted data. Callers must get Input and Output from the Transport again.
/// </summary>
public interface ITlsFeature
{
    bool IsEncrypted { get; }

    /// <summary>During a server's handshake: true if the ClientHello was answered, or waits for that. Any thread may ask.</summary>
    bool HasHello => false;

    /// <summary>The TLS version, or None if the connection does not use TLS.</summary>
    SslProtocols Protocol { get; }

    /// <summary>The IANA name of the cipher suite; empty if the connection does not use TLS.</summary>
    string CipherSuite { get; }

    /// <summary>The host name that the client asked for (SNI), as the client wrote it. The name is known only on the server.</summary>
    string? ServerName { get; }

    /// <summary>The application protocol that ALPN selected; null if there is none.</summary>
    string? ApplicationProtocol { get; }

    /// <summary>
    /// True if the handshake resumed an earlier session, so that no certificates were exchanged. Null if the connection does not use TLS, or if the TLS library
    /// cannot tell (SslStream).
    /// </summary>
    bool? IsResumed { get; }

    /// <summary>The peer's certificate, which was verified against the configured CAs; null if the peer presented none.</summary>
    X509Certificate2? VerifiedPeerCertificate { get; }

    /// <summary>
    /// True if <see cref="ChannelBinding"/> supports <see cref="ChannelBindings.Exporter"/>. If this is false, no type of channel binding may be offered (RFC
    /// 9266 3). With SslStream it is always false.
    /// </summary>
    bool CanBind => false;

    /// <summary>
    /// Returns a channel binding of this connection, or null if this type of binding is not available. <see cref="ChannelBindings.ServerEndPoint"/> is
    /// available only on the server. Call this method on the connection's own thread, while the connection is open.
    /// </summary>
    /// <param name="type"><see cref="ChannelBindings.Exporter"/> or <see cref="ChannelBindings.ServerEndPoint"/>.</param>
    byte[]? ChannelBinding(string type) => null;

    /// <summary>
    /// The reason why the handshake failed, or why the peer ended the session after the handshake. The text is a phrase for the log, in which "it" is the peer.
    /// The phrase is empty if the reason is unknown or no handshake began.
    /// </summary>
    string Problem => "";

    /// <summary>
    /// Does the handshake as a server. If unencrypted octets were received and not consumed, the handshake fails with
    /// <see cref="TlsOutcome.BytesBehindUpgrade"/>.
    /// </summary>
    ValueTask<TlsOutcome> BecomeServerAsync(TlsServerSettings settings, CancellationToken cancellationToken);

    /// <summary>Does the handshake as a client. Unconsumed octets make the handshake fail, as in <see cref="BecomeServerAsync"/>.</summary>
    ValueTask<TlsOutcome> BecomeClientAsync(TlsClientSettings settings, CancellationToken cancellationToken);
}
