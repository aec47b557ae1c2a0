namespace MailProxy.Proxy.Sessions;

/// <summary>The phases of a session, in their order. Log lines and metrics use these names, e.g. "ended while Connecting".</summary>
public enum SessionPhase
{
    /// <summary>The connection was accepted, but neither TLS nor the greeting has begun. The PROXY header is read in this phase.</summary>
    Accepting,

    /// <summary>The TLS handshake with the client, on ports with implicit TLS.</summary>
    Encrypting,

    Greeting,

    /// <summary>Reading the client's login, and asking the directory.</summary>
    Authenticating,

    /// <summary>Finding the user's store, and waiting while the user's logins are on hold.</summary>
    Routing,

    /// <summary>Connecting to the store, and starting TLS if it is implicit.</summary>
    Connecting,

    /// <summary>Reading the store's greeting, starting TLS with STARTTLS, and logging in at the store.</summary>
    StoreLogin,

    /// <summary>Sending the client the answer to its login.</summary>
    Answering,

    /// <summary>Copying bytes between client and store.</summary>
    Splicing,

    /// <summary>Receiving messages and delivering them (MX, LMTP, and submission if the proxy relays the mail itself).</summary>
    Relaying,
}
