namespace MailProxy.Proxy.Relay;

/// <summary>
/// The <c>Received:</c> field that the proxy puts in front of every message (RFC 5321 4.4). All parts of the field were checked before, so none of them can
/// start a new line.
/// </summary>
internal static class TraceHeader
{
    public static byte[] Of(RelayTransaction transaction, SessionContext session, RelayServices services, RelayPolicy policy) => Format(
        transaction.Helo,
        session.Client?.Address,
        services.Settings.HostName,
        policy.With(session.IsPrivate),
        transaction.Envelope.Attempt,
        services.Time.GetUtcNow(),
        transaction.Recipients is [var only] ? only.Address : null,
        policy.IsAuthenticated && services.Settings.Submission.TraceUser ? session.User : null);

    /// <param name="helo">The client's name in EHLO, as corrected by <see cref="Submission.HelloName"/>.</param>
    /// <param name="with">The protocol's name, e.g. ESMTPS (RFC 3848).</param>
    /// <param name="recipient">The recipient, or null if there are several. The field must not reveal one recipient to another.</param>
    /// <param name="user">The user who logged in. Null if nobody has logged in, or if recipients must not see the name.</param>
    public static byte[] Format(
        string helo, IPAddress? client, string host, string with, string id, DateTimeOffset at, string? recipient = null, string? user = null)
    {
        var address = client is null ? "" : $" ([{(client.AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6:" : "")}{client}])";
        return Encoding.ASCII.GetBytes(
            $"Received: from {helo}{address}\r\n\t{Authenticated(user)}by {host} (MailProxy) with {with} id {id}{For(recipient)};\r\n\t{Rfc5322(at)}\r\n");
    }

    // The field shows the recipient's address as the client gave it (RFC 5321 4.4). The mailbox at the store may have another name, e.g. if the address is an
    // alias or has the form user+detail. An address that is not ASCII is left out.
    private static string For(string? recipient) => recipient is not null && Ascii.IsValid(recipient) ? $" for <{recipient}>" : "";

    // Returns a comment (RFC 5322 3.2.2) with the user's name. Characters that could end the comment, or are not ASCII, are written as xtext.
    private static string Authenticated(string? user) =>
        user is null
            ? "" : $"(authenticated as {Xtext.Encode(user).Replace("(", "+28", StringComparison.Ordinal).Replace(")", "+29", StringComparison.Ordinal).Replace("\\", "+5C", StringComparison.Ordinal)})\r\n\t";

    /// <summary>Formats a time as in RFC 5322 3.3, such as <c>Tue, 24 Nov 2026 07:00:00 +0000</c>.</summary>
    public static string Rfc5322(DateTimeOffset at) =>
        at.ToUniversalTime().ToString("ddd, dd MMM yyyy HH:mm:ss +0000", CultureInfo.InvariantCulture);
}
