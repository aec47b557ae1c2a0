using System.IO.Pipelines;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Imap;
using MailProxy.Store.Access;
using MailProxy.Store.Imap;
using MailProxy.Store.Imap.Commands;
using MailProxy.Store.Imap.Session;
using MailProxy.Testing;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MailProxy.Fuzz.Tests.Store;

/// <summary>
/// A session with the store's IMAP server. The input is what the client sends after it has logged in and selected INBOX. If the input begins with "!", the
/// rest is sent before any login. A logged failure is a finding, and so is a response that cannot be read.
/// </summary>
internal sealed partial class ImapTarget : FuzzTarget, ILogger
{
    private readonly ScratchStore _store = new();
    private readonly TempDirectory _folder = new();
    private readonly MemoryStream _output = new();
    private readonly StoreAccess _access;
    private string _user = "";
    private volatile bool _isChanged = true;
    private Exception? _failure;

    public ImapTarget()
    {
        File.WriteAllText(_folder.File("password"), "master-secret\n");
        _access = new(new() { MasterUser = "master", MasterPasswordFile = _folder.File("password"), AllowClearText = true }, null);
    }

    public override string[] Traced => ["Store.Imap", "Store.Mime.MessageSections", "MoveApi.MailboxName", "Protocols.Imap", "Protocols.Sasl"];

    public override (long Fixed, long PerOctet) Allowance => (16 << 20, 1_000);

    // Each command has its own cost, however short it is.
    public override bool RepeatsLines => false;

    public override IEnumerable<byte[]> Seeds() =>
        from text in SourceStrings.In("tests/MailProxy.Store.Tests/Imap/*")
        let entry = ImapCommandTable.Find(Verb().Match(text).Value)
        where entry is not null
        let before = !entry.When.HasFlag(ImapStates.Selected) ? "!"
            : text.Contains("VANISHED") || text.Contains("(QRESYNC") ? "e ENABLE QRESYNC\r\n" : ""
        select Encoding.Latin1.GetBytes($"{before}a {text.TrimEnd()}\r\n{After(text)}");

    public override IEnumerable<string> Words() => SourceStrings.WordsIn("src/MailProxy.Store/Imap/*").Where(word => !word.Any(char.IsLower))
        .SelectMany(word => (string[])[word, $" {word}"]).Concat(["\r\nb ", " {1+}\r\nx", " 1:*", "\\Deleted", " 3-Feb-2026", " INBOX"]);

    public override void Reset()
    {
        if (_isChanged)
        {
            _user = $"user{_store.NextUser()}@example.org";
            _store.FillAsync(_user).GetAwaiter().GetResult();

            // The first SELECT takes the flag \Recent away. A second session would see another mailbox.
            Run([]);
            _isChanged = false;
        }
    }

    public override void Run(byte[] input) => RunAsync(input).GetAwaiter().GetResult();

    public override void Dispose()
    {
        _store.Dispose();
        _folder.Dispose();
        _output.Dispose();
        base.Dispose();
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Error || (logLevel == LogLevel.Warning && exception is not null))
        {
            _failure ??= new FindingException(formatter(state, exception), exception);
        }
    }

    // Some commands show their effect only when more happens.
    private static string After(string command) => command == "IDLE" ? "DONE\r\n"
        : command.StartsWith("NOTIFY", StringComparison.Ordinal) || command.Contains("UPDATE") ? "b STORE 1 +FLAGS \\Deleted\r\nc EXPUNGE\r\n" : "";

    private async Task RunAsync(byte[] input)
    {
        var sent = input is [(byte)'!', .. var early] ? early
            : [.. Encoding.ASCII.GetBytes($"l LOGIN \"{_user}*master\" master-secret\r\ns SELECT INBOX\r\n"), .. input];
        var mail = await _store.Engine.OpenUserAsync(_user, default);
        _output.SetLength(0);
        _failure = null;
        await using var connection = new DefaultConnectionContext
        {
            Transport = new Pipes(PipeReader.Create(new MemoryStream(sent)), PipeWriter.Create(_output, new(leaveOpen: true))),
        };
        mail.Changed += NoteChange;
        await new ImapServer(_store.Engine, _access, new(), this, TimeProvider.System).ServeAsync(connection, default);
        mail.Changed -= NoteChange;
        await connection.Transport.Input.CompleteAsync();
        await connection.Transport.Output.CompleteAsync();
        if (_failure is not null)
        {
            throw _failure;
        }

        Coverage.Without(() => CheckResponses(awaitsSelect: input is not [(byte)'!', ..]));
    }

    private void NoteChange() => _isChanged = true;

    private void CheckResponses(bool awaitsSelect)
    {
        var rest = new ReadOnlySequence<byte>(_output.GetBuffer(), 0, (int)_output.Length);
        for (var isCompressed = false; !rest.IsEmpty && !isCompressed;)
        {
            if (ImapResponseReader.TryRead(rest, int.MaxValue, out var response, out var end) != ReadStatus.Done)
            {
                throw new FindingException($"This is no response: {Encoding.Latin1.GetString(rest.Slice(0, Math.Min(rest.Length, 300)))}");
            }

            awaitsSelect &= response is not { Tag: "s", Code: "READ-WRITE" };
            isCompressed = response!.Text.StartsWith("DEFLATE", StringComparison.Ordinal);
            rest = rest.Slice(end);
        }

        Assert.False(awaitsSelect, "The session did not get as far as the input.");
    }

    [GeneratedRegex("^(UID )?[A-Z]+")]
    private static partial Regex Verb();

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
