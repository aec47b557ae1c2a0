using System.Buffers;
using System.IO.Pipelines;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Connections;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>One session of a protocol with lines and literals. The client writes into this object.</summary>
internal abstract partial class LineServer(MemoryStore store) : PipeWriter, IDuplexPipe
{
    private readonly Pipe _answers = new(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly ArrayBufferWriter<byte> _received = new();
    private string _pending = "";

    // Where the line after the last literal of the pending command begins.
    private int _lineStart;
    private int _era;

    public PipeReader Input => _answers.Reader;

    public PipeWriter Output => this;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _received.WrittenCount;

    protected MemoryStore Store => store;

    /// <summary>Empty before the login.</summary>
    protected string User { get; private set; } = "";

    protected bool HasEnded { get; set; }

    protected abstract string Greeting { get; }

    public async ValueTask<ConnectionContext> AcceptAsync()
    {
        Say(Greeting);
        await _answers.Writer.FlushAsync();
        return new Connection { Transport = this };
    }

    public override void Advance(int bytes) => _received.Advance(bytes);

    public override Memory<byte> GetMemory(int sizeHint = 0) => _received.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _received.GetSpan(sizeHint);

    public override void CancelPendingFlush() => _answers.Writer.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => HasEnded = true;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        _pending += Encoding.Latin1.GetString(_received.WrittenSpan);
        _received.ResetWrittenCount();
        lock (store.Network.Gate)
        {
            store.Network.RoundTrips++;
            for (var isFirst = true; TakeCommand() is { } command; isFirst = false)
            {
                try
                {
                    Serve(command, cancellationToken);
                }
                catch (IOException) when (!isFirst)
                {
                    // The client still gets the answers to its earlier commands.
                    HasEnded = true;
                    _answers.Writer.Complete();
                    return default;
                }
            }
        }

        return _answers.Writer.FlushAsync(cancellationToken);
    }

    /// <summary>Splits a command. Strings lose their quotes or length, and a list is one word with its brackets.</summary>
    protected static string[] WordsOf(string command)
    {
        var words = new List<string>();
        for (var at = 0; at < command.Length; at++)
        {
            var match = Word().Match(command, at);
            if (!match.Success)
            {
                return [];
            }

            at += match.Length;
            if (match.Groups["length"] is { Success: true } length)
            {
                words.Add(command.Substring(at, int.Parse(length.Value, CultureInfo.InvariantCulture)));
                at += words[^1].Length;
            }
            else
            {
                words.Add(match.Value[0] == '"' ? Escape().Replace(match.Value[1..^1], "$1") : match.Value);
            }

            if (at < command.Length && command[at] != ' ')
            {
                return [];
            }
        }

        return [.. words];
    }

    protected static string Literal(string octets) => $"{{{octets.Length}}}\r\n{octets}";

    protected abstract void Run(string command);

    protected virtual string Describe(string line) => line;

    protected void Say(string line) => _answers.Writer.Write(Encoding.Latin1.GetBytes(line + "\r\n"));

    /// <summary>Takes the response of SASL PLAIN with the proxies' account.</summary>
    protected bool TryLogIn(string response)
    {
        var parts = Encoding.UTF8.GetString(Convert.FromBase64String(response)).Split('\0');
        if (User.Length > 0 || parts is not [var user, "proxy", MemoryStore.Password] || !store.Admit(user))
        {
            return false;
        }

        User = store.IgnoresAuthorizationIdentity ? parts[1] : user;
        _era = store.EraOf(User);
        return true;
    }

    [GeneratedRegex("""\G(?:\{(?<length>\d+)\+?\}\r\n|"(?:[^"\\\r\n]|\\["\\])*"|\([^()]*\)|[^ "(){\r\n]+)""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    [GeneratedRegex(@"\{(\d+)(\+?)\}$")]
    private static partial Regex LiteralStart();

    private void Serve(string command, CancellationToken stop)
    {
        store.Network.Arrive(store, Describe(command.Split("\r\n")[0]), stop);
        if (HasEnded || (User.Length > 0 && _era != store.EraOf(User)))
        {
            throw new IOException("Connection reset by peer");
        }

        Run(command);
    }

    private string? TakeCommand()
    {
        while (_lineStart <= _pending.Length && _pending.IndexOf("\r\n", _lineStart, StringComparison.Ordinal) is >= 0 and var end)
        {
            var literal = LiteralStart().Match(_pending[_lineStart..end]);
            if (!literal.Success)
            {
                var command = _pending[..end];
                _pending = _pending[(end + 2)..];
                _lineStart = 0;
                return command;
            }

            _lineStart = end + 2 + int.Parse(literal.Groups[1].Value, CultureInfo.InvariantCulture);
            if (literal.Groups[2].Length == 0)
            {
                Say("+ OK");
            }
        }

        return null;
    }

    // The framework's Abort runs on another thread, and may then meet a connection that is disposed.
    private sealed class Connection : DefaultConnectionContext
    {
        public override void Abort(ConnectionAbortedException abortReason) => Transport.Output.Complete();
    }
}
