using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Throttle;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Directory.Tests.Pipeline.Throttle;

/// <summary>Simulates users, their phones and attackers, with a fake clock. The node has the default settings and has seen no logins yet.</summary>
internal sealed class GuessSimulation : IAsyncDisposable
{
    // The resolution of measured delays, in seconds.
    private const double Step = 0.05;

    private readonly PriorityQueue<Func<Task>, double> _plan = new();
    private readonly List<Task> _running = [];
    private readonly FakeTimeProvider _time = new();
    private readonly PasswordTable _table;
    private readonly ThrottledDirectory _directory;
    private readonly long _begun;

    public GuessSimulation(ILogger logger, TimeSpan latency = default)
    {
        _begun = _time.GetTimestamp();
        _table = new PasswordTable(_time, latency);
        _directory = new ThrottledDirectory(_table, new ThrottleOptions(), logger, _time, new Random(7));
    }

    /// <summary>Seconds since the start of the simulation.</summary>
    public double Now => _time.GetElapsedTime(_begun).TotalSeconds;

    /// <summary>The correct password of each user.</summary>
    public Dictionary<string, string> Passwords => _table.Passwords;

    /// <summary>The highest number of passwords that the directory compared within an hour.</summary>
    public int MostComparedInAnHour()
    {
        var (most, from) = (0, 0);
        for (var to = 0; to < _table.Compared.Count; to++)
        {
            while (_time.GetElapsedTime(_table.Compared[from], _table.Compared[to]) >= TimeSpan.FromHours(1))
            {
                from++;
            }

            most = Math.Max(most, to - from + 1);
        }

        return most;
    }

    /// <summary>Schedules an event at the given second.</summary>
    public void At(double second, Func<Task> what) => _plan.Enqueue(what, second);

    public Task PauseAsync(double seconds) => PauseAsync(_time, TimeSpan.FromSeconds(seconds));

    /// <summary>Logs in once. Returns the outcome and the seconds until the answer.</summary>
    public async Task<(AuthenticationOutcome Outcome, double Seconds)> LogInAsync(string user, string password, string from)
    {
        var began = Now;
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        var result = await _directory.AuthenticateAsync(
            new AuthenticationRequest(user, "", secret, "PLAIN", "imap", new IPEndPoint(IPAddress.Parse(from), 1), true), CancellationToken.None);
        return (result.Outcome, Now - began);
    }

    /// <summary>Runs the scheduled events in order.</summary>
    public async Task RunAsync()
    {
        while (_plan.Count > 0 || _running.Count > 0)
        {
            while (_plan.TryPeek(out var next, out var second) && second <= Now)
            {
                _plan.Dequeue();
                var task = next();
                if (task.IsCompleted)
                {
                    await task;
                }
                else
                {
                    _running.Add(task);
                }
            }

            var until = _plan.TryPeek(out _, out var later) ? later - Now : Step;
            _time.Advance(TimeSpan.FromSeconds(_running.Count > 0 ? Math.Clamp(until, 0.001, Step) : Math.Max(until, 0.001)));
            foreach (var done in _running.Where(task => task.IsCompleted).ToList())
            {
                await done;
                _running.Remove(done);
            }
        }
    }

    public ValueTask DisposeAsync() => _directory.DisposeAsync();

    private static Task PauseAsync(FakeTimeProvider time, TimeSpan length)
    {
        var over = new TaskCompletionSource();
        ITimer? timer = null;
        timer = time.CreateTimer(
            _ =>
            {
                timer?.Dispose();
                over.SetResult();
            },
            null,
            length,
            Timeout.InfiniteTimeSpan);
        return over.Task;
    }

    private sealed class PasswordTable(FakeTimeProvider time, TimeSpan latency) : IDirectoryProvider
    {
        public Dictionary<string, string> Passwords { get; } = [];

        public List<long> Compared { get; } = [];

        public string? Unreadiness => null;

        public string? Notice => null;

        public ValueTask StartAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

        public async ValueTask<AuthenticationResult> AuthenticateAsync(AuthenticationRequest request, CancellationToken cancellationToken)
        {
            Compared.Add(time.GetTimestamp());
            var given = Encoding.UTF8.GetString(request.Secret.Octets.Span);
            if (latency > TimeSpan.Zero)
            {
                await PauseAsync(time, latency);
            }

            return !Passwords.TryGetValue(request.AuthenticationId, out var right) ? new AuthenticationResult(AuthenticationOutcome.NoSuchUser)
                : right != given ? new AuthenticationResult(AuthenticationOutcome.WrongPassword)
                : new AuthenticationResult(
                    AuthenticationOutcome.Authenticated, new DirectoryUser(request.AuthenticationId, null, new Dictionary<string, string>()));
        }

        public ValueTask<LookupResult> LookUpAsync(string address, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
