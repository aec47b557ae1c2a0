namespace MailProxy.Proxy.Imap;

/// <summary>
/// The capabilities that IMAP clients see before login (RFC 9051 6.1.1). Every greeting contains capabilities, so the texts are made once for all sessions.
/// </summary>
/// <param name="others">
/// The capabilities that the operator configured. If this list contains STARTTLS, AUTH= or a few others, they are ignored: this class decides whether to offer
/// them.
/// </param>
internal sealed class ImapGreetingCapabilities(SaslMechanisms mechanisms, string others)
{
    private readonly string[] _texts = [.. Enumerable.Range(0, (int)OfferState.All + 1).Select(state => Compose(mechanisms, others, (OfferState)state))];

    /// <summary>Returns the capabilities, without the word CAPABILITY.</summary>
    public string Of(OfferState state) => _texts[(int)state];

    private static string Compose(SaslMechanisms mechanisms, string others, OfferState state) => string.Concat(
        "IMAP4rev1 SASL-IR LITERAL+",
        string.Concat(others.Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(name => !IsOurs(name.ToUpperInvariant())).Select(name => " " + name)),
        state.HasFlag(OfferState.StartTls) ? " STARTTLS" : "",
        state.HasFlag(OfferState.MayLogIn) ? string.Concat(mechanisms.On(state).Select(name => " AUTH=" + name)) : " LOGINDISABLED");

    private static bool IsOurs(string name) =>
        name is "IMAP4REV1" or "SASL-IR" or "LITERAL+" or "LITERAL-" or "STARTTLS" or "LOGINDISABLED" || name.StartsWith("AUTH=", StringComparison.Ordinal);
}
