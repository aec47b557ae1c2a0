namespace MailProxy.Proxy.Login.AtStore;

/// <summary>The login dialogue with a store, which needs as few round trips as the store allows.</summary>
internal interface IStoreDialogue
{
    ValueTask<Outcome<StoreWelcome>> LogInAsync(ProtocolConnection store, StoreLeg leg, CancellationToken cancellationToken);
}

/// <summary>A store's answer to a successful login, which is passed on to the client.</summary>
/// <param name="Capabilities">The capabilities of an IMAP store, without the word CAPABILITY, or empty in other protocols.</param>
internal sealed record StoreWelcome(string Capabilities, string Text)
{
    /// <summary>The alerts of an IMAP store, which the user must see (RFC 9051 7.1, ALERT), or null if there are none.</summary>
    public IReadOnlyList<string>? Alerts { get; init; }

    /// <summary>What a submission store has offered.</summary>
    public MailExtensions Extensions { get; init; }

    /// <summary>True if an IMAP store has offered UNAUTHENTICATE (RFC 8437), before or after the login.</summary>
    public bool OffersUnauthenticate { get; init; }
}
