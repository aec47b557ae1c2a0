namespace MailProxy.Store.Imap.Commands;

/// <summary>STARTTLS, AUTHENTICATE (with SASL-IR, RFC 4959) and LOGIN (RFC 9051 6.2).</summary>
internal static class LoginCommands
{
    // Separates the user from the master account in a LOGIN name, as in Dovecot.
    private const byte MasterSeparator = (byte)'*';

    public static async ValueTask<ImapReply> StartTlsAsync(ImapSession session, ImapCommand command)
    {
        if (session.Options.StartTls is not { } startTls || session.Tls is not { IsEncrypted: false })
        {
            return ImapReply.Bad("STARTTLS is not available.");
        }

        await session.Client.WriteAndFlushAsync($"{session.Tag} OK Begin TLS now.\r\n");
        var outcome = await StartTls.RunAsync(session.Client.Connection, startTls, session.Options.BeforeLoginLimit, session.Time, session.Client.Disconnected);
        session.IsEnding |= outcome != TlsOutcome.Done;
        return ImapReply.AlreadySent;
    }

    public static async ValueTask<ImapReply> AuthenticateAsync(ImapSession session, ImapCommand command)
    {
        if (!TryReadMechanism(command, out var mechanism, out var initial))
        {
            return ImapReply.Bad("AUTHENTICATE takes a mechanism.");
        }

        var (end, result) = await new SaslExchange(session.Access, session.Tls, "imap", AskAsync).RunAsync(mechanism, initial);
        return end switch
        {
            SaslEnd.Judged => await FinishAsync(session, result),
            SaslEnd.NotOffered => await RefuseAsync(session, "[CANNOT] This mechanism is not offered here."),
            SaslEnd.NotBase64 => ImapReply.Bad("Invalid base64."),
            _ => ImapReply.Bad("AUTHENTICATE cancelled."),
        };

        // The command always needs its tagged reply, so a line that cannot be read counts as "*".
        async ValueTask<byte[]?> AskAsync(string challenge)
        {
            await session.Client.WriteAndFlushAsync($"+ {challenge}\r\n");
            return await session.Client.ReadLineAsync(SaslExchange.LineLimit, session.Options.BeforeLoginLimit) ?? [(byte)'*'];
        }
    }

    /// <summary>Only the master account can use LOGIN, in the form <c>LOGIN user*master password</c>. The store does not know the passwords of users.</summary>
    public static async ValueTask<ImapReply> LoginAsync(ImapSession session, ImapCommand command)
    {
        if (!session.Access.Mechanisms(session.Tls).Contains("PLAIN"))
        {
            return await RefuseAsync(session, "[PRIVACYREQUIRED] LOGIN is disabled here.");
        }

        if (!TryReadLogin(command, out var message))
        {
            return ImapReply.Bad("LOGIN takes a name and a password.");
        }

        var result = session.Access.Authenticate("PLAIN", message, session.Tls);
        Array.Clear(message);
        return await FinishAsync(session, result);
    }

    private static bool TryReadMechanism(ImapCommand command, out string mechanism, out byte[]? initial)
    {
        initial = null;
        mechanism = "";
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!arguments.TryReadAtom(out var name))
        {
            return false;
        }

        mechanism = Encoding.ASCII.GetString(name).ToUpperInvariant();
        if (arguments.TryReadSpace())
        {
            initial = arguments.Rest.ToArray();
            return initial.Length > 0;
        }

        return arguments.AtEnd;
    }

    // Turns the arguments of LOGIN into a PLAIN message: authzid NUL authcid NUL password.
    private static bool TryReadLogin(ImapCommand command, out byte[] message)
    {
        message = [];
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!arguments.TryReadAstring(out var name) || !arguments.TryReadSpace() || !arguments.TryReadAstring(out var password) || !arguments.AtEnd)
        {
            return false;
        }

        var separator = Array.LastIndexOf(name, MasterSeparator);
        message = separator < 0 ? [0, .. name, 0, .. password] : [.. name[..separator], 0, .. name[(separator + 1)..], 0, .. password];
        Array.Clear(password);
        return true;
    }

    private static async ValueTask<ImapReply> FinishAsync(ImapSession session, AccessResult result)
    {
        switch (result.Outcome)
        {
            case AccessOutcome.Granted:
                await session.LogInAsync(result.User);
                ServingLog.LoggedIn(session.Logger, result.User, "imap", session.Client.Connection.RemoteEndPoint?.ToString() ?? "?", result.Detail);
                return ImapReply.Ok($"[CAPABILITY {session.Capabilities}] Logged in.");
            case AccessOutcome.Malformed:
                return ImapReply.Bad("Invalid SASL message.");
            case AccessOutcome.NotOffered:
                return await RefuseAsync(session, "[CANNOT] This mechanism is not offered here.");
            case AccessOutcome.Unavailable:
                return ImapReply.No("[UNAVAILABLE] Temporary failure, please try again later.");
            default:
                return await RefuseAsync(session, "[AUTHENTICATIONFAILED] Authentication failed.");
        }
    }

    private static async ValueTask<ImapReply> RefuseAsync(ImapSession session, string text)
    {
        if (++session.FailedLogins < session.Options.FailedLogins)
        {
            return ImapReply.No(text);
        }

        await session.Client.WriteAndFlushAsync($"{session.Tag} NO {text}\r\n* BYE Too many failed logins.\r\n");
        session.IsEnding = true;
        return ImapReply.AlreadySent;
    }
}
