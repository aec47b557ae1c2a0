namespace MailProxy.Proxy.Relay;

/// <param name="IsLmtp">True for LMTP, where each recipient gets its own reply to the message.</param>
/// <param name="IsAuthenticated">True if a user has logged in. The <c>Received:</c> field then says so, e.g. with ESMTPA (RFC 3848).</param>
/// <param name="IsOneStore">True if all recipients of a transaction must be at one store (<see cref="RelayOptions.OneStorePerTransaction"/>).</param>
/// <param name="IsOneRecipient">True if a transaction may have only one recipient (<see cref="RelayOptions.OneRecipientPerTransaction"/>).</param>
internal sealed record RelayPolicy(bool IsLmtp, bool MayLeave, bool IsAuthenticated, bool IsOneStore, bool IsOneRecipient)
{
    /// <summary>
    /// True if the proxy is allowed to defer a recipient, so that the client must use a separate transaction for that recipient. The client must be a mail
    /// server that uses SMTP, because such a server retries by itself. A mail program would show an error to its user.
    /// </summary>
    public bool MaySeparate => !IsLmtp && !IsAuthenticated;

    /// <summary>True if the client sent HELO, which allows no extensions.</summary>
    public bool IsPlain { get; init; }

    public static RelayPolicy Of(MailProtocol protocol, DirectoryUser? submitter, RelayOptions options) =>
        new(protocol == MailProtocol.Lmtp, submitter is not null, submitter is not null, options.OneStorePerTransaction && protocol == MailProtocol.Mx,
            options.OneRecipientPerTransaction && protocol == MailProtocol.Mx);

    /// <summary>Returns the protocol's name for the <c>Received:</c> field, such as ESMTPS (RFC 3848).</summary>
    public string With(bool isEncrypted) =>
        IsPlain && !IsAuthenticated ? "SMTP" : (IsLmtp ? "LMTP" : "ESMTP") + (isEncrypted ? "S" : "") + (IsAuthenticated ? "A" : "");
}
