using System.Text.RegularExpressions;
using MailProxy.Protocols.Conversations;
using MailProxy.Protocols.Imap;

namespace MailProxy.Protocols.Guards;

/// <summary>
/// Guards IMAP (RFC 9051) at a store that offers UNAUTHENTICATE (RFC 8437). That command, a login, and the commands that
/// would hide the traffic are refused:
/// <code>
/// command = tag SP verb text *("{" n "}" CRLF n*OCTET text) CRLF             text has no CR, LF or NUL
/// </code>
/// A store may refuse a command and read its literal as commands. So {n+} becomes {n}, and each literal waits for "+".
/// </summary>
public sealed partial class ImapGuard() : SessionGuard(new ImapConversation())
{
    // Twice what Dovecot takes. Long sets of UIDs need it.
    private const int LineLimit = 128 * 1024;

    private State _state;

    // The literal as the client has announced it. The size is that of the part which is still missing.
    private ImapLiteralHeader _literal;

    private enum State
    {
        Command,
        Idle,
        AwaitsIdle,
        AwaitsLiteral,
        Literal,
        AfterLiteral,
    }

    private protected override bool IsBetweenCommands => _state is State.Command or State.Idle;

    /// <summary>Removes the capabilities whose commands are refused from a list that is separated by blanks.</summary>
    public static string Hide(string capabilities) =>
        string.Join(' ', capabilities.Split(' ').Where(name => !RefusedCapability().IsMatch(name)));

    private protected override bool IsLiteralNext(byte mark) => mark == LiteralHeaderScanner.NonSynchronizing;

    private protected override Step ReadClient()
    {
        if (_state is State.AwaitsIdle or State.AwaitsLiteral)
        {
            return Step.NeedsStore;
        }

        if (_state == State.Literal)
        {
            _literal = _literal with { Size = PassLiteral(_literal.Size) };
            _state = _literal.Size > 0 ? State.Literal : State.AfterLiteral;
            return _literal.Size > 0 ? Step.NeedsClient : Step.Done;
        }

        var hasEnd = TryPeekLine(0, LineLimit, out var line, out var end);
        if (!hasEnd && Input.Length < LineLimit)
        {
            return Step.NeedsClient;
        }

        switch (_state)
        {
            case State.Idle:
                // Any other line also ends IDLE, and is then read as a command.
                Input.Remove(Ascii.EqualsIgnoreCase(line, "DONE"u8) ? end : 0);
                LineToStore("DONE"u8);
                _state = State.Command;
                return Step.Done;
            case State.AfterLiteral:
                return hasEnd && IsHarmless(line) ? Pass(line, end) : GiveUp("the client sent invalid text after a literal");
            default:
                return ReadCommand(line, hasEnd, end);
        }
    }

    private protected override void ReadStoreLine(ReadOnlySpan<byte> line)
    {
        if (!Conversation.IsStoreAtLineStart)
        {
            ToClient(line);
        }
        else if (line[0] == '+')
        {
            ReadContinuation(line);
        }
        else
        {
            var text = CapabilityList().Replace(Encoding.Latin1.GetString(line), list => Hide(list.Value));
            ToClient(Encoding.Latin1.GetBytes(text));
        }

        if (_state == State.Command || Conversation.Unanswered > 0)
        {
            return;
        }

        if (_state is State.Literal or State.AfterLiteral)
        {
            GiveUp("the store answered a command before its end");
        }
        else if (_state == State.AwaitsLiteral && !_literal.IsSynchronizing)
        {
            Discard(_literal.Size, isLineNext: true);
        }

        _state = State.Command;
    }

    private void ReadContinuation(ReadOnlySpan<byte> line)
    {
        if (_state is not (State.AwaitsIdle or State.AwaitsLiteral) || !line.EndsWith("\n"u8))
        {
            GiveUp("the store asked for a continuation that is not due");
            return;
        }

        if (_state == State.AwaitsIdle || _literal.IsSynchronizing)
        {
            ToClient(line);
        }

        _state = _state == State.AwaitsIdle ? State.Idle : State.Literal;
    }

    private Step ReadCommand(ReadOnlySpan<byte> line, bool hasEnd, int end)
    {
        var tagEnd = line.IndexOfAnyExcept(ImapOctets.Tag);
        if (tagEnd <= 0 || line[tagEnd] != ' ')
        {
            return Refuse("* BAD Invalid tag, or no command.\r\n"u8);
        }

        var tag = line[..tagEnd];
        var verb = Verb().Match(Encoding.Latin1.GetString(line[(tagEnd + 1)..])).Value.ToUpperInvariant();
        if (verb is "UNAUTHENTICATE" or "AUTHENTICATE" or "LOGIN" or "STARTTLS" or "COMPRESS")
        {
            return Refuse([.. tag, .. " BAD Not available in this session.\r\n"u8]);
        }

        var hasLiteral = ImapLiteralHeader.TryRead(line, out _) == ReadStatus.Done;
        if (!hasEnd || verb.Length == 0 || !IsHarmless(line) || (verb == "IDLE" && hasLiteral))
        {
            return Refuse([.. tag, .. " BAD Invalid command, or line too long.\r\n"u8]);
        }

        // A "+" has no tag, so only one command may be able to cause it.
        if ((hasLiteral || verb == "IDLE") && !IsAnswered)
        {
            return Step.NeedsStore;
        }

        Pass(line, end);
        _state = verb == "IDLE" ? State.AwaitsIdle : _state;
        return Step.Done;
    }

    private Step Pass(ReadOnlySpan<byte> line, int end)
    {
        if (ImapLiteralHeader.TryRead(line, out _literal) == ReadStatus.Done)
        {
            ToStore(line[..line.LastIndexOf((byte)'{')]);
            LineToStore(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{{{_literal.Size}}}")));
            _state = State.AwaitsLiteral;
        }
        else
        {
            LineToStore(line);
            _state = State.Command;
        }

        Input.Remove(end);
        return Step.Done;
    }

    private static bool IsHarmless(ReadOnlySpan<byte> line) =>
        !line.ContainsAny((byte)'\r', (byte)0)
        && ImapLiteralHeader.TryRead(line, out var literal) != ReadStatus.Malformed
        && literal.Size <= int.MaxValue
        && !RefusedTail().IsMatch(Encoding.Latin1.GetString(line.TrimEnd(" \t"u8)));

    [GeneratedRegex("^[A-Za-z]*")]
    private static partial Regex Verb();

    // After an error or a long line, a store may read the rest of the line as a command.
    [GeneratedRegex(@"\s(UNAUTHENTICATE|COMPRESS\sDEFLATE)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex RefusedTail();

    [GeneratedRegex("^(UNAUTHENTICATE$|STARTTLS$|COMPRESS=|AUTH=)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex RefusedCapability();

    [GeneratedRegex(@"^(\* |\S+ [A-Z]+ \[)CAPABILITY [^\]\r\n]*", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex CapabilityList();
}
