using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Tls;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>An LMTP store or SMTP relay that counts its open transactions, and keeps every copy with its content.</summary>
internal sealed class WatchedStore
{
    private int _open;
    private int _connections;

    public int Open => Volatile.Read(ref _open);

    /// <summary>The number of connections so far.</summary>
    public int Connections => Volatile.Read(ref _connections);

    public ConcurrentQueue<(string Mailbox, string Content)> Copies { get; } = new();

    public bool HasChunking { get; set; }

    public TlsServerSettings? ImplicitTls { get; set; }

    public int MostRecipients { get; set; } = 100;

    /// <summary>A command that is refused, and the reply.</summary>
    public (string Verb, string Reply) Refusal { get; set; }

    /// <summary>The reply to a complete message that is not stored, or null to store it.</summary>
    public string? Verdict { get; set; }

    public static async Task<WatchedStore> StartAsync(ProxyRig rig, string id)
    {
        var store = new WatchedStore();
        _ = store.AcceptAsync(await rig.StoreAsync(id, 24));
        return store;
    }

    private async Task AcceptAsync(ScriptedStore listener)
    {
        while (true)
        {
            var proxy = new DialogueClient(await listener.AcceptConnectionAsync(CancellationToken.None));
            Interlocked.Increment(ref _connections);
            _ = new Talk(this, proxy).RunAsync();
        }
    }

    private sealed class Talk(WatchedStore store, DialogueClient proxy)
    {
        private readonly List<string> _mailboxes = [];
        private readonly StringBuilder _content = new();
        private bool _isOpen;
        private bool _isLmtp;

        public async Task RunAsync()
        {
            try
            {
                if (store.ImplicitTls is { } tls)
                {
                    await proxy.Connection.Tls()!.BecomeServerAsync(tls, CancellationToken.None);
                }

                await proxy.SendLineAsync("220 store");
                while (await proxy.ReadLineAsync() is { } line and not "QUIT")
                {
                    var words = line.Split(' ');
                    await proxy.SendLineAsync(words[0] == store.Refusal.Verb ? store.Refusal.Reply : await AnswerAsync(words));
                }
            }
            catch (IOException)
            {
                // The proxy has dropped the transaction.
            }
            finally
            {
                Reset();
                await proxy.DisposeAsync();
            }
        }

        private async Task<string> AnswerAsync(string[] words)
        {
            switch (words[0])
            {
                case "LHLO" or "EHLO":
                    _isLmtp = words[0] == "LHLO";
                    return $"250-store\r\n{(store.HasChunking ? "250-CHUNKING\r\n" : "")}250 PIPELINING";
                case "MAIL" when !_isOpen:
                    _isOpen = true;
                    Interlocked.Increment(ref store._open);
                    return "250 OK";
                case "RCPT" when _mailboxes.Count == store.MostRecipients:
                    return "452 4.5.3 Too many recipients";
                case "RCPT" when _isOpen && _content.Length == 0:
                    _mailboxes.Add(words[1].Split('<', '>')[1]);
                    return "250 OK";
                case "RSET":
                    Reset();
                    return "250 OK";
                case "BDAT" when _mailboxes.Count > 0:
                    var size = int.Parse(words[1], CultureInfo.InvariantCulture);
                    _content.Append(size == 0 ? "" : await proxy.ReadAsync(size));
                    return words is [.., "LAST"] ? Deliver() : "250 OK";
                case "DATA" when _mailboxes.Count > 0:
                    await proxy.SendLineAsync("354 go");
                    while ((await proxy.ReadLineAsync() ?? throw new EndOfStreamException()) is var line and not ".")
                    {
                        _content.Append(line.StartsWith('.') ? line[1..] : line).Append("\r\n");
                    }

                    return Deliver();
                default:
                    return "503 5.5.1 Not now";
            }
        }

        private string Deliver()
        {
            if (store.Verdict is null)
            {
                _mailboxes.ForEach(mailbox => store.Copies.Enqueue((mailbox, _content.ToString())));
            }

            var replies = Enumerable.Repeat(store.Verdict ?? "250 stored", _isLmtp ? _mailboxes.Count : 1);
            Reset();
            return string.Join("\r\n", replies);
        }

        private void Reset()
        {
            Interlocked.Add(ref store._open, _isOpen ? -1 : 0);
            _isOpen = false;
            _mailboxes.Clear();
            _content.Clear();
        }
    }
}
