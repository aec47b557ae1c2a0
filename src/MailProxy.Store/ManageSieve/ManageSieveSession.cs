using MailProxy.Protocols.Sieve;
using MailProxy.Store.Sieve;

namespace MailProxy.Store.ManageSieve;

/// <summary>One ManageSieve connection: the command loop, and the commands that need no login.</summary>
internal sealed class ManageSieveSession(
    ConnectionContext connection, IStoreEngine engine, StoreAccess access, ServerTls? startTls, ILogger logger, TimeProvider time) : IDisposable
{
    private const string Protocol = "sieve";
    private const string Moving = "(TRYLATER) \"Your mail is being moved, please connect again.\"";

    // The limits in this block are the same as in the POP3 server.
    private const int JunkLimit = 20;
    private const int FailedLoginLimit = 3;

    private static readonly TimeSpan LoginLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WriteLimit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(30);

    // RFC 5804 1.2 requires an idle timeout of at least 30 minutes after login.
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(30);

    // A script that is somewhat too large is still read, so that the session can go on after the refusal.
    private static readonly SieveLimits AfterLogin = new(Octets: 4 * SieveScript.MaxOctets, Tokens: 8);

    private readonly LineConnection _peer = new(connection, WriteLimit, time);
    private readonly CancellationTokenSource _ending = new();
    private readonly long _start = time.GetTimestamp();
    private CancellationToken _stop;
    private SieveLine? _line;
    private UserSession? _visit;
    private ScriptCommands? _scripts;
    private bool _isOver;
    private int _junk;
    private int _failedLogins;

    private bool MayStartTls => _visit is null && startTls is not null && _peer.Tls is { IsEncrypted: false };

    public async Task RunAsync(CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, _ending.Token);
        _stop = either.Token;
        ListCapabilities();
        while (!_isOver)
        {
            if (await ReadAsync() is { } line)
            {
                await ServeAsync(line);
                line.Clear();
            }
        }

        await _peer.FlushAsync();
    }

    public void Dispose()
    {
        _visit?.Dispose();
        _ending.Dispose();
        _peer.Dispose();
    }

    // Reads a line. Returns null if the line was invalid or the session has ended. In both cases, the response has already been written.
    private async ValueTask<SieveLine?> ReadAsync()
    {
        var idle = _visit is null ? TimeSpan.FromTicks(Math.Max(0, (LoginLimit - time.GetElapsedTime(_start)).Ticks)) : IdleLimit;
        var status = (await _peer.ReadLineAsync(0, idle, Frame, _stop)).Status;
        if (status == LineReadStatus.Malformed)
        {
            Junk("This line is not valid.");
        }
        else if (status != LineReadStatus.Done)
        {
            End(status switch
            {
                LineReadStatus.TooLong => _visit is null ? "BYE \"The line is too long.\"" : "BYE (QUOTA/MAXSIZE) \"The command is too long.\"",
                LineReadStatus.Idle => "BYE \"You were silent for too long.\"",
                _ => _ending.IsCancellationRequested ? $"BYE {Moving}" : "BYE (TRYLATER) \"This server is shutting down, please connect again.\"",
            });
        }

        return status == LineReadStatus.Done ? _line : null;
    }

    // Literals of the form {n} are accepted as well as {n+}. Otherwise, the lines of a script in such a literal would be taken for commands.
    private ReadStatus Frame(in ReadOnlySequence<byte> buffer, out SequencePosition end) =>
        SieveLineReader.TryRead(buffer, _visit is null ? SieveLimits.BeforeLogin : AfterLogin, SieveLiteralForm.FromServer, out _line, out end);

    private async ValueTask ServeAsync(SieveLine line)
    {
        try
        {
            switch (line.Verb, line.Tokens.Count - 1)
            {
                case ("CAPABILITY", 0):
                    ListCapabilities();
                    break;
                case ("NOOP", 0 or 1) when line.HasOnlyStrings:
                    Say(line.Tokens is [_, var tag] ? $"OK (TAG {SieveStringWriter.ForClient(tag.Text)}) \"Done.\"" : "OK \"Done.\"");
                    break;
                case ("LOGOUT", 0):
                    End("OK \"Goodbye.\"");
                    break;
                case ("STARTTLS", 0) when MayStartTls:
                    await StartTlsAsync();
                    break;
                case ("AUTHENTICATE", 1 or 2) when _visit is null && line.HasOnlyStrings:
                    await AuthenticateAsync(line.Tokens[1].Text.ToUpperInvariant(), line.Tokens is [_, _, var initial] ? initial.Octets : null);
                    break;
                default:
                    await ServeUserAsync(line);
                    break;
            }
        }
        catch (StoreFaultException fault) when (fault.Kind is StoreFaultKind.UserHeld or StoreFaultKind.UserMoved)
        {
            Say($"NO {Moving}");
        }
        catch (Exception error) when (error is StoreFaultException or DatabaseException)
        {
            logger.LogWarning(error, "ManageSieve: the store failed for {User}", _visit?.User ?? "(not logged in)");
            Say("NO (TRYLATER) \"The store failed, please try again later.\"");
        }
    }

    private async ValueTask ServeUserAsync(SieveLine line)
    {
        if (_scripts is not null && await _scripts.RunAsync(line) is { } response)
        {
            Say(response);
        }
        else
        {
            Junk(_visit is null ? "Log in first." : "This command is unknown, or has other arguments.");
        }
    }

    private void ListCapabilities()
    {
        var maySend = engine.ScriptsMaySend;
        Say("\"IMPLEMENTATION\" \"MailProxy\"");
        Say($"\"SIEVE\" \"{string.Join(' ', SieveSyntax.Extensions.Where(name => maySend || name != "vacation"))}\"");
        Say($"\"MAXREDIRECTS\" \"{(maySend ? SieveRun.MaxRedirects : 0)}\"");
        Say(_visit is null ? $"\"SASL\" \"{string.Join(' ', access.Mechanisms(_peer.Tls))}\"" : $"\"OWNER\" {SieveStringWriter.ForClient(_visit.User)}");
        _peer.Write(MayStartTls ? "\"STARTTLS\"\r\n" : "");
        Say("\"VERSION\" \"1.0\"\r\nOK");
    }

    private async ValueTask StartTlsAsync()
    {
        Say("OK \"Begin TLS now.\"");
        _isOver = await _peer.StartTlsAsync(startTls!, HandshakeLimit) is not null;
        if (!_isOver)
        {
            // The server must send its capabilities again after STARTTLS (RFC 5804 2.2).
            ListCapabilities();
        }
    }

    private async ValueTask AuthenticateAsync(string mechanism, byte[]? initial)
    {
        var (end, result) = await new SaslExchange(access, _peer.Tls, Protocol, AskAsync) { HasQuotedResponses = true }.RunAsync(mechanism, initial);
        switch (end)
        {
            case SaslEnd.Judged when result.Outcome == AccessOutcome.Granted:
                await LogInAsync(result);
                break;
            case SaslEnd.Judged when result.Outcome == AccessOutcome.Unavailable:
                Say("NO (TRYLATER) \"Temporary failure, please try again later.\"");
                break;
            case not SaslEnd.Unanswered:
                RefuseLogin(end == SaslEnd.Judged ? result.Detail : end == SaslEnd.NotOffered ? "mechanism not offered" : "cancelled, or not base64");
                break;
        }
    }

    // Sends a SASL challenge and returns the client's response. Returns null on an error, for which the reply has already been written.
    private async ValueTask<byte[]?> AskAsync(string challenge)
    {
        Say(SieveStringWriter.ForClient(challenge));
        var line = await ReadAsync();
        if (line is { Tokens: [{ Kind: SieveTokenKind.Text } response] })
        {
            return response.Octets;
        }

        if (line is not null)
        {
            RefuseLogin("response is not a string");
        }

        return null;
    }

    private async ValueTask LogInAsync(AccessResult result)
    {
        var visit = engine.Sessions.Enter(result.User, () => _ = _ending.CancelAsync(), connection.Abort);
        try
        {
            _scripts = new(engine, await engine.OpenUserAsync(result.User, CancellationToken.None));
        }
        catch
        {
            visit.Dispose();
            throw;
        }

        _visit = visit;
        ServedInterval.Follow(visit, Protocol, logger, time);
        ServingLog.LoggedIn(logger, result.User, Protocol, _peer.Name, result.Detail);
        Say("OK \"Logged in.\"");
    }

    private void RefuseLogin(string detail)
    {
        logger.LogInformation("ManageSieve login from {Client} refused: {Detail}", _peer.Name, detail);
        _isOver = ++_failedLogins >= FailedLoginLimit;
        Say(_isOver ? "BYE \"Too many failed logins.\"" : "NO \"Authentication failed.\"");
    }

    private void Junk(string text)
    {
        _isOver = ++_junk >= JunkLimit;
        Say(_isOver ? "BYE \"Too many errors.\"" : $"NO \"{text}\"");
    }

    private void End(string response)
    {
        Say(response);
        _isOver = true;
    }

    private void Say(string response) => _peer.Write(response + "\r\n");
}
