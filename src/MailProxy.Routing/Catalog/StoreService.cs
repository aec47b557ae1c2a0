namespace MailProxy.Routing.Catalog;

/// <summary>The services of a store. In lower case, these names are also keys in the store's Consul metadata, e.g. <c>imap</c>.</summary>
public enum StoreService
{
    /// <summary>IMAP without TLS or with STARTTLS.</summary>
    Imap,

    /// <summary>IMAP with TLS from the first byte.</summary>
    Imaps,

    /// <summary>POP3 without TLS or with STLS.</summary>
    Pop3,

    /// <summary>POP3 with TLS from the first byte.</summary>
    Pop3s,

    /// <summary>LMTP.</summary>
    Lmtp,

    /// <summary>Message submission.</summary>
    Submission,

    /// <summary>ManageSieve.</summary>
    Sieve,

    /// <summary>HTTP if Tls is none, otherwise HTTPS.</summary>
    Http,

    /// <summary>SMTP, for a store without LMTP. Such a store puts mail into a queue of its own.</summary>
    Smtp,
}
