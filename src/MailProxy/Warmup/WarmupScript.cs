namespace MailProxy.Warmup;

/// <summary>The commands of a client in a test session, and the beginning of each expected answer.</summary>
/// <param name="Steps">
/// Each step has a command with its CRLF, and the text with which the answer's last line must begin. The last command ends the session.
/// </param>
internal sealed record WarmupScript(MailProtocol Protocol, bool IsEncrypted, string Greeting, IReadOnlyList<(string Send, string Expect)> Steps)
{
    public const string Password = "rehearsal";

    private const string User = "nobody@example.invalid";

    private static readonly string PlainCredentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"\0{User}\0{Password}"));

    private static readonly (string Send, string Expect)[] ImapSteps =
    [
        ($"a LOGIN {User} {Password}\r\n", "a OK"), ("b NOOP\r\n", "b OK"), ("c NOOP\r\n", "c OK"), ("d FETCH 1 BODY[]\r\n", "d OK"), ("e LOGOUT\r\n", "e OK"),
    ];

    private static readonly string Message =
        $"Subject: rehearsal\r\n\r\n{string.Concat(Enumerable.Repeat("Nothing of this is kept, and nobody reads it.\r\n", 40))}";

    private static readonly (string Send, string Expect)[] MessageSteps =
    [
        ($"MAIL FROM:<{User}>\r\n", "250"), ($"RCPT TO:<{User}>\r\n", "250"), ("DATA\r\n", "354"),
        ($"{Message}.\r\n", "250"), ("QUIT\r\n", "221"),
    ];

    public static IReadOnlyList<WarmupScript> All { get; } =
    [
        new(MailProtocol.Imap, false, "* OK", ImapSteps),
        new(MailProtocol.Imap, false, "* OK", [($"a AUTHENTICATE PLAIN {PlainCredentials}\r\n", "a OK"), .. ImapSteps[1..]]),
        new(MailProtocol.Imap, true, "* OK", ImapSteps),
        new(MailProtocol.Pop3, false, "+OK", [($"USER {User}\r\n", "+OK"), ($"PASS {Password}\r\n", "+OK"), ("NOOP\r\n", "+OK"), ("QUIT\r\n", "+OK")]),
        new(MailProtocol.Submission, false, "220",
            [("EHLO localhost\r\n", "250 "), ($"AUTH PLAIN {PlainCredentials}\r\n", "235"), ("NOOP\r\n", "250"), ("QUIT\r\n", "221")]),
        new(MailProtocol.Mx, false, "220", [("EHLO localhost\r\n", "250 "), .. MessageSteps]),
        new(MailProtocol.Lmtp, false, "220", [("LHLO localhost\r\n", "250 "), .. MessageSteps]),
    ];

    /// <exception cref="InvalidDataException">The connection was closed too early.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    /// <param name="tls">Needed only if <see cref="IsEncrypted"/> is true.</param>
    public async Task RunAsync(IMailTransport transport, EndPoint node, TlsClientSettings? tls, CancellationToken cancellationToken)
    {
        await using var connection = await transport.ConnectAsync(node, cancellationToken);
        if (IsEncrypted && await connection.Tls()!.BecomeClientAsync(tls!, cancellationToken) is not TlsOutcome.Done and var outcome)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"the TLS handshake failed: {outcome}");
        }

        await LastLine.WaitAsync(connection.Transport.Input, Greeting, cancellationToken);
        foreach (var (send, expect) in Steps)
        {
            await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes(send), cancellationToken);
            await LastLine.WaitAsync(connection.Transport.Input, expect, cancellationToken);
        }
    }
}
