using System.Collections.Concurrent;
using MailProxy.EndToEnd.Tests.Nginx;

namespace MailProxy.EndToEnd.Tests.Migration;

/// <summary>Clients that log in by IMAP over and over while the test runs. Each login must succeed at the first attempt.</summary>
internal sealed class SteadyLogins : IAsyncDisposable
{
    private const int Clients = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly int _port;
    private readonly string _password;
    private readonly SemaphoreSlim _done = new(0);
    private readonly ConcurrentQueue<string> _lost = new();
    private readonly Task[] _clients;
    private volatile bool _isOver;

    public SteadyLogins(int port, IReadOnlyList<string> users, string password)
    {
        (_port, _password) = (port, password);
        _clients = [.. Enumerable.Range(0, Clients).Select(client => LogInAsync([.. users.Where((_, index) => index % Clients == client)]))];
    }

    /// <summary>Waits for this many more logins.</summary>
    public async Task SeeAsync(int logins)
    {
        while (_done.Wait(0))
        {
            // Discard the logins that were counted earlier.
        }

        for (var seen = 0; seen < logins; seen++)
        {
            if (!await _done.WaitAsync(Patience))
            {
                throw new TimeoutException($"Nobody logged in for {Patience}. Lost: {string.Join('\n', _lost)}");
            }
        }
    }

    /// <summary>Stops all clients, and returns the answers to the failed logins.</summary>
    public async Task<IReadOnlyCollection<string>> EndAsync()
    {
        _isOver = true;
        await Task.WhenAll(_clients);
        return _lost;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _done.Dispose();
    }

    private async Task LogInAsync(string[] users)
    {
        for (var next = 0; !_isOver && _lost.IsEmpty; next++)
        {
            var user = users[next % users.Length];
            try
            {
                await using var talk = await MailTalk.ConnectAsync(_port);
                var answer = await talk.SayAsync($"a LOGIN {user} {_password}", "a ");
                if (!answer.StartsWith("a OK", StringComparison.Ordinal))
                {
                    _lost.Enqueue($"{user}: {answer}");
                    continue;
                }

                await talk.SayAsync("b LOGOUT", "b ");
                _done.Release();
            }
            catch (Exception exception) when (exception is IOException or System.Net.Sockets.SocketException or TimeoutException)
            {
                _lost.Enqueue($"{user}: {exception.Message}");
            }
        }
    }
}
