using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>
/// IMAP clients without TLS that run while nodes are upgraded. Some log in and out repeatedly, and each login must succeed at the first attempt. The others
/// stay logged in, and must get a BYE before their session ends.
/// </summary>
internal sealed class UpgradeLoad : IAsyncDisposable
{
    private const int Visitors = 4;
    private const int Residents = 12;

    // A client waits while its node restarts, which may take long on a busy machine.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly ConcurrentQueue<string> _faults = new();
    private readonly CancellationTokenSource _end = new();
    private readonly int _port;
    private readonly IReadOnlyList<string> _users;
    private readonly Task[] _clients;
    private int _logins;
    private int _goodbyes;

    /// <param name="users">The users. Each has the password <c>secret</c>.</param>
    public UpgradeLoad(int port, IReadOnlyList<string> users)
    {
        (_port, _users) = (port, users);
        _clients = [.. Enumerable.Range(0, Visitors + Residents).Select(number => RunAsync(number, stays: number >= Visitors))];
    }

    public int Logins => _logins;

    public int Goodbyes => _goodbyes;

    /// <summary>The milliseconds between two logins of one client.</summary>
    public int Pause { get; set; } = 50;

    public IReadOnlyCollection<string> Faults => _faults;

    /// <summary>Waits for this many more logins, or for a fault.</summary>
    public async Task SeeAsync(int logins)
    {
        var wanted = _logins + logins;
        await Eventually.TrueAsync(() => _logins >= wanted || !_faults.IsEmpty, everyMilliseconds: 50, within: Patience + TimeSpan.FromSeconds(logins));
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_clients);
        _end.Dispose();
    }

    private async Task RunAsync(int number, bool stays)
    {
        for (var next = number; !_end.IsCancellationRequested; next += Visitors)
        {
            var user = _users[next % _users.Count];
            try
            {
                await VisitAsync(user, stays);
            }
            catch (OperationCanceledException) when (_end.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception) when (exception is IOException or SocketException or TimeoutException)
            {
                _faults.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {user}: {exception.Message}");
            }

            await Pace.PauseAsync(Pause);
        }
    }

    private async Task VisitAsync(string user, bool stays)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, _port, _end.Token);
        using var reader = new StreamReader(client.GetStream());
        await using var writer = new StreamWriter(client.GetStream()) { NewLine = "\r\n", AutoFlush = true };
        await ExpectAsync(reader, "* OK", Patience);
        await writer.WriteLineAsync($"a LOGIN {user} secret");
        await ExpectAsync(reader, "a OK", Patience);
        Interlocked.Increment(ref _logins);
        if (stays)
        {
            await ExpectAsync(reader, "* BYE", Timeout.InfiniteTimeSpan);
            Interlocked.Increment(ref _goodbyes);
        }
    }

    private async Task ExpectAsync(StreamReader reader, string start, TimeSpan patience)
    {
        var line = await reader.ReadLineAsync(_end.Token).AsTask().WaitAsync(patience);
        if (line?.StartsWith(start, StringComparison.Ordinal) != true)
        {
            throw new IOException($"got '{line ?? "the end"}' instead of '{start}'");
        }
    }
}
