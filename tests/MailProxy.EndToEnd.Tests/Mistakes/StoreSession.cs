using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using MailProxy.EndToEnd.Tests.Dovecot;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>IMAP at a store, with the proxies' account. Unlike MailKit, it can open a folder that LIST hides.</summary>
internal sealed class StoreSession : IDisposable
{
    // No test message has a line that begins with this, so literals need no parsing.
    private const string Tag = "look ";

    private readonly SslStream _stream;
    private readonly StreamReader _reader;

    private StoreSession(SslStream stream)
    {
        _stream = stream;
        _reader = new(stream, Encoding.Latin1);
    }

    public bool IsClosed { get; private set; }

    public static async Task<StoreSession> OpenAsync(int port, string user)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var stream = default(SslStream);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port);
            stream = new(
                new NetworkStream(socket, ownsSocket: true), false, (_, certificate, _, _) => certificate?.Subject == "CN=localhost");
            await stream.AuthenticateAsClientAsync("localhost");
            var session = new StoreSession(stream);
            var login = Encoding.ASCII.GetBytes($"{user}\0{DovecotOptions.MasterUser}\0{DovecotOptions.MasterPassword}");
            await session.RequireAsync($"AUTHENTICATE PLAIN {Convert.ToBase64String(login)}");
            return session;
        }
        catch
        {
            stream?.Dispose();
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the responses. Null if the store refuses, or hangs up as Dovecot does at a damaged message.</summary>
    public async Task<string?> TryAsync(string command) => await AskAsync(command) is (true, var text) ? text : null;

    public async Task<string> RequireAsync(string command)
    {
        var (isDone, text) = await AskAsync(command);
        return isDone ? text : throw new IOException($"{command.Split(' ')[0]} has failed: {text}");
    }

    /// <summary>Creates the folder if it is missing.</summary>
    public async Task AppendAsync(string folder, string message)
    {
        await TryAsync($"CREATE \"{folder}\"");
        await RequireAsync($"APPEND \"{folder}\" {{{message.Length}+}}\r\n{message}");
    }

    public void Dispose() => _reader.Dispose();

    private async Task<(bool IsDone, string Text)> AskAsync(string command)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var text = new StringBuilder();
        try
        {
            await _stream.WriteAsync(Encoding.Latin1.GetBytes($"{Tag}{command}\r\n"), timeout.Token);
            while (await _reader.ReadLineAsync(timeout.Token) is { } line)
            {
                text.Append(line).Append('\n');
                if (line.StartsWith(Tag, StringComparison.Ordinal))
                {
                    return (line.StartsWith($"{Tag}OK", StringComparison.Ordinal), text.ToString());
                }
            }
        }
        catch (IOException exception)
        {
            text.Append(exception.Message);
        }

        IsClosed = true;
        return (false, text.ToString());
    }
}
