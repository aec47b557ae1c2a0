namespace MailProxy.Proxy.Submission;

/// <summary>
/// The replies to EHLO before login (RFC 5321 4.1.1.1). Every client sends EHLO, so the replies are made in advance for each state of a connection.
/// </summary>
/// <param name="relayed">
/// The extensions that the proxy itself supports. Clients are offered an extension only if it is in this set. This matters when the proxy relays a user's mail
/// instead of connecting the user to a store.
/// </param>
internal sealed class SubmissionOffers(string hostName, long messageSize, SaslMechanisms mechanisms, MailExtensions relayed)
{
    private const int States = (int)OfferState.All + 1;

    private readonly string[] _replies =
        [.. Enumerable.Range(0, States * ((int)MailExtensions.All + 1))
            .Select(index => Compose(hostName, messageSize, mechanisms, (OfferState)(index % States), (MailExtensions)(index / States)))];

    /// <summary>Returns the whole reply, with a CRLF after each line.</summary>
    /// <param name="common">The extensions that all stores have.</param>
    public string Of(OfferState state, MailExtensions common) => _replies[(int)state + (States * (int)(common & relayed))];

    private static string Compose(string hostName, long messageSize, SaslMechanisms mechanisms, OfferState state, MailExtensions extensions)
    {
        var lines = new List<string>
        {
            hostName, "PIPELINING", string.Create(CultureInfo.InvariantCulture, $"SIZE {messageSize}"), "8BITMIME", "ENHANCEDSTATUSCODES",
        };
        foreach (var (extension, keyword) in new[] { (MailExtensions.Utf8, "SMTPUTF8"), (MailExtensions.Chunking, "CHUNKING"), (MailExtensions.Dsn, "DSN") })
        {
            if (extensions.HasFlag(extension))
            {
                lines.Add(keyword);
            }
        }

        if (state.HasFlag(OfferState.StartTls))
        {
            lines.Add("STARTTLS");
        }

        if (state.HasFlag(OfferState.MayLogIn) && mechanisms.On(state).Any())
        {
            lines.Add("AUTH " + string.Join(' ', mechanisms.On(state)));
        }

        return SmtpReplyWriter.Format(250, lines);
    }
}
