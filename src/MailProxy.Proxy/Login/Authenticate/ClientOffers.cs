namespace MailProxy.Proxy.Login.Authenticate;

/// <summary>The capabilities and SASL mechanisms that clients are offered before login.</summary>
internal sealed class ClientOffers(ProxySettings settings)
{
    public SaslMechanisms Mechanisms => settings.Mechanisms;

    public ImapGreetingCapabilities Imap { get; } = new(settings.Mechanisms, settings.ImapCapabilities);

    public SubmissionOffers Submission { get; } = new(settings.HostName, settings.Limits.MessageSize, settings.Mechanisms, ExtensionsOf(settings.Relay));

    // The SMTP extensions that the proxy itself supports. They matter when the proxy relays a user's mail instead of handing the session to a store.
    private static MailExtensions ExtensionsOf(Relay.RelayOptions relay) =>
        MailExtensions.Chunking | (relay.OfferSmtpUtf8 ? MailExtensions.Utf8 : 0) | (relay.OffersDsn(isSubmission: true) ? MailExtensions.Dsn : 0);
}
