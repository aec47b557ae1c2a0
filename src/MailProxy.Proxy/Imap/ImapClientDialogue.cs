using System.Runtime.InteropServices;

namespace MailProxy.Proxy.Imap;

/// <summary>The IMAP dialogue with a client until login (RFC 9051 6.1 and 6.2).</summary>
internal sealed class ImapClientDialogue(ProtocolConnection wire, DialogueSettings settings) : CommandDialogue<ImapCommand>(wire, settings)
{
    private WireParser<ImapCommand>? _parser;

    // The tag of the last command, or "*" if that command had none.
    private string _tag = "*";

    // The number of literals that the client was asked to send for the current command.
    private int _requestedLiterals;

    private byte[] _id = [];

    public override string? Program => ImapProgramName.Of(_id);

    protected override string Malformed => "Syntax error.";

    protected override string UnknownMechanism => $"{_tag} NO [CANNOT] Mechanism not supported.\r\n";

    protected override string Cancelled => Syntax("AUTHENTICATE cancelled.");

    protected override string BeginTls => $"{_tag} OK Begin TLS now.\r\n";

    public override async ValueTask GreetAsync(CancellationToken cancellationToken) =>
        await Wire.Write("* OK [CAPABILITY "u8).Write(Capabilities()).Write("] "u8).Write(Settings.HostName).Write(" ready.\r\n"u8)
            .FlushAsync(cancellationToken);

    protected override string Refusal(FailureRow row, string? userText) => $"{_tag} NO {userText ?? $"{row.Imap} {row.Text}"}";

    public override async ValueTask AcceptAsync(StoreWelcome welcome, CancellationToken cancellationToken)
    {
        if (welcome.Alerts is { } alerts)
        {
            // Each alert needs its own line. The tagged answer has room for only one response code, and the capabilities already use it.
            Wire.Write(string.Concat(alerts.Select(static alert => $"* OK [ALERT] {alert}\r\n")));
        }

        await Wire.Write(_tag).Write(" OK [CAPABILITY "u8).Write(welcome.Capabilities).Write("] "u8).Write(welcome.Text).Write("\r\n"u8)
            .FlushAsync(cancellationToken);
    }

    protected override string Syntax(string text) => $"{_tag} BAD {text}\r\n";

    protected override ValueTask<WireRead<ImapCommand>> ReadCommandAsync(CancellationToken cancellationToken) =>
        Wire.ReadAsync(_parser ??= TryReadCommand, cancellationToken);

    protected override bool IsHttp(ImapCommand command) => HttpVerbs.IsHttp(command.Tag);

    // Clearing the array is safe, because it is a copy that only this command uses.
    protected override void Clear(ImapCommand command)
    {
        if (MemoryMarshal.TryGetArray(command.Arguments, out var octets))
        {
            octets.AsSpan().Clear();
        }
    }

    protected override ValueTask<Outcome<LoginAttempt>?> ServeAsync(ImapCommand command, CancellationToken cancellationToken)
    {
        switch (command.Verb)
        {
            case "AUTHENTICATE" when TryReadMechanism(command, out var mechanism, out var initialResponse):
                return AuthenticateAsync(mechanism, initialResponse, cancellationToken);
            case "LOGIN" or "AUTHENTICATE" when !Settings.MayLogIn:
                return RefuseInClearAsync(cancellationToken);
            case "LOGIN":
                return TryReadLogin(command, out var attempt)
                    ? new((Outcome<LoginAttempt>)attempt) : ReplyAsync(Syntax("LOGIN takes a user name and a password."), cancellationToken);
            case "AUTHENTICATE":
                return ReplyAsync(Syntax("AUTHENTICATE takes a mechanism."), cancellationToken);
            case "CAPABILITY":
                return ReplyAsync($"* CAPABILITY {Capabilities()}\r\n{_tag} OK CAPABILITY completed.\r\n", cancellationToken);
            case "NOOP":
                return ReplyAsync($"{_tag} OK NOOP completed.\r\n", cancellationToken);
            case "ID":
                return IdentifyAsync(command, cancellationToken);
            case "ENABLE":
                // Before login, the user's store is unknown, so no extension can be enabled. Clients send ENABLE again after login.
                return ReplyAsync($"* ENABLED\r\n{_tag} OK ENABLE completed.\r\n", cancellationToken);
            case "STARTTLS" when !Settings.OffersStartTls:
                return ReplyAsync(Syntax("STARTTLS is not available."), cancellationToken);
            case "STARTTLS":
                return StartTlsAsync(cancellationToken);
            case "LOGOUT":
                return QuitAsync($"* BYE Logging out.\r\n{_tag} OK LOGOUT completed.\r\n", "logout", cancellationToken);
            default:
                return ReplyAsync(Syntax("Unknown command, or log in first."), cancellationToken);
        }
    }

    private string Capabilities() => Settings.Offers.Imap.Of(Settings.Offered);

    private ReadStatus TryReadCommand(in ReadOnlySequence<byte> buffer, out ImapCommand? value, out SequencePosition end)
    {
        (value, end) = (null, buffer.Start);
        var status = ImapCommandReader.TryRead(buffer, ImapReadLimits.BeforeLogin, out var frame);
        if (status == ImapReadStatus.TooLong && IsId(buffer))
        {
            status = ImapCommandReader.TryRead(buffer, ImapReadLimits.Id, out frame);
        }

        switch (status)
        {
            case ImapReadStatus.Done:
                (end, _requestedLiterals) = (frame.End, 0);
                var parsed = ImapCommand.TryParse(frame.Bytes, out value, out var tag);
                _tag = tag ?? "*";
                return parsed == ReadStatus.Done ? ReadStatus.Done : ReadStatus.Malformed;
            case ImapReadStatus.NeedLiteral when frame.PendingIsSynchronizing && frame.LiteralCount > _requestedLiterals:
                // The client sends the literal only after "+". No bytes are consumed here: the caller sends "+", and then reads the whole command again.
                _requestedLiterals = frame.LiteralCount;
                return ReadStatus.Done;
            case ImapReadStatus.NeedLiteral or ImapReadStatus.NeedMore:
                return ReadStatus.NeedMore;
            case ImapReadStatus.Malformed:
                (end, _requestedLiterals, _tag) = (frame.End, 0, "*");
                return ReadStatus.Malformed;
            default:
                return ReadStatus.TooLong;
        }
    }

    private static bool IsId(in ReadOnlySequence<byte> command)
    {
        var reader = new SequenceReader<byte>(command);
        return reader.TryReadTo(out ReadOnlySequence<byte> _, (byte)' ') && (reader.IsNext("ID "u8) || reader.IsNext("id "u8));
    }

    private static bool TryReadLogin(ImapCommand command, out LoginAttempt attempt)
    {
        attempt = null!;
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!arguments.TryReadAstring(out var user) || !arguments.TryReadSpace() || !arguments.TryReadAstring(out var password) || !arguments.AtEnd)
        {
            return false;
        }

        if (!CredentialText.TryName(user, out var name) || !CredentialText.IsPassword(password))
        {
            Array.Clear(password);
            return false;
        }

        attempt = new LoginAttempt(name, "", new Secret(password), "LOGIN");
        return true;
    }

    private static bool TryReadMechanism(ImapCommand command, out string mechanism, out byte[]? initialResponse)
    {
        mechanism = "";
        initialResponse = null;
        var arguments = new ImapArgumentReader(command.Arguments.Span);
        if (!arguments.TryReadAtom(out var name))
        {
            return false;
        }

        mechanism = Encoding.ASCII.GetString(name);
        if (arguments.TryReadSpace())
        {
            initialResponse = arguments.Rest.ToArray();
            return initialResponse.Length > 0;
        }

        return arguments.AtEnd;
    }

    private ValueTask<Outcome<LoginAttempt>?> IdentifyAsync(ImapCommand command, CancellationToken cancellationToken)
    {
        // A peer that forwards a session can name the original client. Only a trusted peer is allowed to do so.
        Xclient? client = null;
        if (Settings.Session.IsTrusted && !ImapClientId.TryRead(command.Arguments.Span, out client))
        {
            return ReplyAsync(Syntax("ID takes NIL or a list of fields."), cancellationToken);
        }

        _id = command.Arguments.ToArray();
        var reply = $"* ID (\"name\" \"MailProxy\")\r\n{_tag} OK ID completed.\r\n";
        return client is null ? ReplyAsync(reply, cancellationToken) : AcceptClientAsync(client, reply, cancellationToken);
    }
}
