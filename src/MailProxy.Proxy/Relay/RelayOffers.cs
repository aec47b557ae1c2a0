namespace MailProxy.Proxy.Relay;

/// <summary>The replies to EHLO and LHLO (RFC 5321 4.1.1.1). They are built once and shared by all sessions, because every sender asks for them.</summary>
internal sealed class RelayOffers
{
    private readonly string[] _replies;

    public RelayOffers(ProxySettings settings) =>
        _replies = [.. Enumerable.Range(0, 8).Select(state => Compose(settings, (state & 1) != 0, (state & 2) != 0, (state & 4) != 0))];

    /// <summary>Returns the whole reply, with a CRLF after each line.</summary>
    /// <param name="isSubmission">True if the client is a mail program whose user has logged in.</param>
    public string Of(bool isWithStartTls, bool isTrusted, bool isSubmission) =>
        _replies[(isWithStartTls ? 1 : 0) + (isTrusted ? 2 : 0) + (isSubmission ? 4 : 0)];

    private static string Compose(ProxySettings settings, bool isWithStartTls, bool isTrusted, bool isSubmission)
    {
        var relay = settings.Relay;
        List<string> words = [settings.HostName, "PIPELINING", string.Create(CultureInfo.InvariantCulture, $"SIZE {settings.Limits.MessageSize}"), "8BITMIME"];
        foreach (var (word, isOffered) in new[]
        {
            ("SMTPUTF8", relay.OfferSmtpUtf8), ("CHUNKING", true), ("ENHANCEDSTATUSCODES", true), ("BINARYMIME", relay.OfferBinaryMime),
            ("DSN", relay.OffersDsn(isSubmission)),
            ("STARTTLS", isWithStartTls), (SmtpXclient.Offer, isTrusted),
        })
        {
            words.AddRange(isOffered ? [word] : Array.Empty<string>());
        }

        return SmtpReplyWriter.Format(250, words);
    }
}
