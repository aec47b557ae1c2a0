using MailProxy.Protocols.Conversations;
using MailProxy.Protocols.Imap;
using MailProxy.Protocols.Sieve;

namespace MailProxy.Protocols.Guards;

/// <summary>
/// Guards ManageSieve (RFC 5804). Only the commands for scripts pass, and each is written anew:
/// <code>
/// command = VERB *(SP (quoted / "{" n "+}" CRLF n*OCTET / number)) CRLF      quoted strings are short ASCII
/// </code>
/// </summary>
/// <remarks>
/// After a syntax error, Cyrus reads the rest of the line or the next literal as commands. An 8-bit octet in a quoted
/// string is such an error, and so is a name above its size limit. So the store must never see a command with an error.
/// A store may also refuse a valid command before its script, and read the script as commands. So a script that would then
/// do harm passes only after a decoy: the same command with an invalid script of the same size, made of LOGOUT.
/// </remarks>
public sealed class SieveGuard() : SessionGuard(new SieveConversation())
{
    // A name has at most 512 octets in practice (RFC 5804 1.6). Cyrus's limit for strings can be set as low as 1,014.
    private const int ShortString = 1_000;
    private const int MostDigits = 18;
    private const int MostLiterals = 2;

    // A script of up to this size is searched before its command passes. A larger one is searched while it passes.
    private const int SmallScript = 128 * 1024;

    // For a command without its script's literal.
    private static readonly SieveLimits Limits = new(Octets: 16 * 1024, Tokens: 3);

    private static readonly string[] HiddenCapabilities = ["\"UNAUTHENTICATE\"", "\"STARTTLS\"", "\"XCLIENT\""];

    private State _state;
    private long _missing;
    private bool _isScriptSafe;

    private enum State
    {
        Command,
        AwaitsCapabilities,
        AwaitsDecoy,

        // The script's command is still at the start of the input, and its decoy has been answered.
        AfterDecoy,
        Script,
        AfterScript,
    }

    // No script can begin with a closing brace.
    private static ReadOnlySpan<byte> Decoy => "}\r\nLOGOUT\r\n"u8;

    private static ReadOnlySpan<byte> Unauthenticate => "UNAUTHENTICATE"u8;

    private protected override bool IsBetweenCommands => _state is State.Command or State.AwaitsCapabilities;

    private protected override bool IsMuted => _state == State.AwaitsDecoy;

    // No server asks a client to continue, so the literal also follows {n} at once.
    private protected override bool IsLiteralNext(byte mark) => mark >= LiteralHeaderScanner.Synchronizing;

    private protected override Step ReadClient()
    {
        switch (_state)
        {
            case State.AwaitsCapabilities or State.AwaitsDecoy when !IsAnswered:
                return Step.NeedsStore;
            case State.AwaitsDecoy:
                _state = State.AfterDecoy;
                return ReadCommand();
            case State.Script:
                return PassScript();
            case State.AfterScript:
                return EndScript();
            default:
                _state = State.Command;
                return ReadCommand();
        }
    }

    private protected override void ReadStoreLine(ReadOnlySpan<byte> line)
    {
        if (_state == State.AwaitsCapabilities && Conversation.IsStoreAtLineStart)
        {
            var name = Encoding.Latin1.GetString(line).Split(' ', '\r', '\n')[0];
            var isWhole = line.EndsWith("\"\r\n"u8);
            if (isWhole && HiddenCapabilities.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                return;
            }
        }

        ToClient(line);
    }

    private Step ReadCommand()
    {
        // The command so far, with CRLF at each line's end.
        byte[] text = [];
        var start = 0;
        for (var literals = 0; literals <= MostLiterals; literals++)
        {
            if (!TryPeekLine(start, Limits.Octets, out var line, out var end))
            {
                return Input.Length < Limits.Octets ? Step.NeedsClient : Refuse("NO \"Line too long.\"\r\n"u8);
            }

            if (ImapLiteralHeader.TryRead(line, out var header) != ReadStatus.Done)
            {
                return Decide(Parse([.. text, .. line]), end, scriptSize: null);
            }

            // A script may be large, so an empty string stands in for it.
            var head = Parse([.. text, .. line[..line.LastIndexOf((byte)'{')], .. "\"\""u8]);
            if (head is not null && EndsInScript(head) && header.Size <= int.MaxValue)
            {
                return Decide(head, end, header.Size);
            }

            if (header.Size > Limits.Octets - end)
            {
                break;
            }

            start = end + (int)header.Size;
            if (Input.Length < start)
            {
                return Step.NeedsClient;
            }

            text = [.. text, .. line, .. "\r\n"u8, .. Input.Span[end..start]];
        }

        return Refuse("NO \"Too many literals, or too large a one.\"\r\n"u8);
    }

    private Step Decide(SieveLine? command, int end, long? scriptSize)
    {
        switch (command)
        {
            case { Tokens: [] }:
                Input.Remove(end);
                return Step.Done;
            case { Verb: "AUTHENTICATE" or "UNAUTHENTICATE" or "STARTTLS" or "XCLIENT" }:
                return Refuse("NO \"Not after login. To change the user, connect again.\"\r\n"u8);
            case null:
            case not null when !IsAllowed(command) || command.Tokens.Any(IsHarmfulLiteral):
                return Refuse("NO \"Unknown command, or invalid arguments.\"\r\n"u8);
            case { Verb: "CAPABILITY" } when !IsAnswered:
                // Its answer must not be confused with a list of scripts.
                return Step.NeedsStore;
        }

        if (scriptSize is { } size)
        {
            return BeginScript(command, end, size);
        }

        Input.Remove(end);
        Write(command.Verb, command.Tokens.Skip(1));
        ToStore("\r\n"u8);
        _state = command.Verb == "CAPABILITY" ? State.AwaitsCapabilities : State.Command;
        return Step.Done;
    }

    private Step BeginScript(SieveLine command, int end, long size)
    {
        _isScriptSafe = size <= SmallScript;
        if (_isScriptSafe && Input.Length < end + size)
        {
            return Step.NeedsClient;
        }

        var needsDecoy = _isScriptSafe && _state != State.AfterDecoy
            && IsHarmfulAsCommands(Input.Span.Slice(end, (int)size), isWhole: true);
        if (needsDecoy && !IsAnswered)
        {
            return Step.NeedsStore;
        }

        Write(command.Verb, command.Tokens.Skip(1).SkipLast(1));
        WriteLiteralHeader(size);
        if (needsDecoy)
        {
            LineToStore([.. Enumerable.Range(0, (int)size).Select(index => Decoy[index % Decoy.Length])]);
            _state = State.AwaitsDecoy;
            return Step.Done;
        }

        Input.Remove(end);
        (_state, _missing) = (State.Script, size);
        return Step.Done;
    }

    private Step PassScript()
    {
        var isWhole = Input.Length >= _missing;
        var length = isWhole ? (int)_missing : Input.Length;
        if (!_isScriptSafe && IsHarmfulAsCommands(Input.Span[..length], isWhole))
        {
            return GiveUp("a very large script has UNAUTHENTICATE, or a literal's header");
        }

        // The word may have begun in the last octets.
        length = isWhole ? length : Math.Max(0, length - Unauthenticate.Length);
        PassLiteral(length);
        _missing -= length;
        _state = isWhole ? State.AfterScript : State.Script;
        return isWhole ? Step.Done : Step.NeedsClient;
    }

    private Step EndScript()
    {
        var hasEnd = TryPeekLine(0, Limits.Octets, out var line, out var end);
        if (!hasEnd && Input.Length < Limits.Octets)
        {
            return Step.NeedsClient;
        }

        // The store has most of the command, which can neither be taken back nor completed.
        if (!hasEnd || line.ContainsAnyExcept((byte)' '))
        {
            return GiveUp("the client sent text after a script's literal");
        }

        Input.Remove(end);
        ToStore("\r\n"u8);
        _state = State.Command;
        return Step.Done;
    }

    private void Write(string verb, IEnumerable<SieveToken> arguments)
    {
        ToStore(Encoding.ASCII.GetBytes(verb));
        foreach (var argument in arguments)
        {
            Write(argument);
        }
    }

    private void Write(SieveToken argument)
    {
        var octets = argument.Octets.AsSpan();
        if (argument.Kind == SieveTokenKind.Atom)
        {
            ToStore([(byte)' ', .. octets]);
        }
        else if (IsQuotable(octets))
        {
            ToStore(Encoding.ASCII.GetBytes(" " + SieveStringWriter.ForClient(argument.Text)));
        }
        else
        {
            WriteLiteralHeader(octets.Length);
            ToStore(octets);
        }
    }

    private void WriteLiteralHeader(long size) =>
        ToStore(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $" {{{size}+}}\r\n")));

    private static SieveLine? Parse(byte[] text)
    {
        // The form of servers allows both {n} and {n+}.
        SieveLineReader.TryRead(new([.. text, .. "\r\n"u8]), Limits, SieveLiteralForm.FromServer, out var line, out _);
        return line;
    }

    // A literal that such a script opens could swallow a later script's decoy.
    private static bool IsHarmfulAsCommands(ReadOnlySpan<byte> script, bool isWhole) =>
        HasUnauthenticate(script, isWhole) || OpensLiteral(script, isWhole);

    private static bool OpensLiteral(ReadOnlySpan<byte> script, bool isWhole)
    {
        for (var end = 2; end <= script.Length; end++)
        {
            var isLineEnd = end < script.Length ? script[end] is (byte)'\r' or (byte)'\n' : isWhole;
            if (isLineEnd && script[..end] is [.., (byte)'+' or (>= (byte)'0' and <= (byte)'9'), (byte)'}'])
            {
                return true;
            }
        }

        return false;
    }

    // A word such as "unauthenticated" is no command.
    private static bool HasUnauthenticate(ReadOnlySpan<byte> script, bool isWhole)
    {
        for (var end = Unauthenticate.Length; end <= script.Length; end++)
        {
            var isWordEnd = end < script.Length ? !char.IsAsciiLetter((char)script[end]) : isWhole;
            if (isWordEnd && Ascii.EqualsIgnoreCase(script[(end - Unauthenticate.Length)..end], Unauthenticate))
            {
                return true;
            }
        }

        return false;
    }

    private static bool EndsInScript(SieveLine command) =>
        command is { Verb: "PUTSCRIPT", Tokens.Count: 3 } or { Verb: "CHECKSCRIPT", Tokens.Count: 2 };

    private static bool IsAllowed(SieveLine command) => (command.Verb, command.Tokens) switch
    {
        ("CAPABILITY" or "LISTSCRIPTS" or "LOGOUT" or "NOOP", [_]) => true,
        ("GETSCRIPT" or "SETACTIVE" or "DELETESCRIPT" or "NOOP", [_, var name]) => IsName(name),
        ("RENAMESCRIPT", [_, var name, var newName]) => IsName(name) && IsName(newName),
        ("HAVESPACE", [_, var name, var size]) => IsName(name) && IsNumber(size),
        ("PUTSCRIPT", [_, var name, { Kind: SieveTokenKind.Text }]) => IsName(name),
        ("CHECKSCRIPT", [_, { Kind: SieveTokenKind.Text }]) => true,
        _ => false,
    };

    private static bool IsQuotable(ReadOnlySpan<byte> text) =>
        text.Length <= ShortString && !text.ContainsAnyExceptInRange((byte)' ', (byte)'~');

    // Only a script that the client has sent as a literal gets a decoy.
    private static bool IsHarmfulLiteral(SieveToken token) =>
        !IsQuotable(token.Octets) && IsHarmfulAsCommands(token.Octets, isWhole: true);

    private static bool IsName(SieveToken token) =>
        token is { Kind: SieveTokenKind.Text, Octets.Length: <= ShortString }
        && !token.Octets.AsSpan().ContainsAnyInRange((byte)0, (byte)0x1F);

    private static bool IsNumber(SieveToken token) =>
        token is { Kind: SieveTokenKind.Atom, Octets.Length: <= MostDigits }
        && !token.Octets.AsSpan().ContainsAnyExcept(ImapOctets.Digits);
}
