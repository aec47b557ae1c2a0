using System.Collections.Concurrent;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Many;

/// <summary>Delivers mail continuously during a test, and records which messages were accepted.</summary>
internal sealed class LiveMail
{
    private const int Senders = 3;

    // Without a pause, the senders would use all CPU time, and the moves would have to copy more and more mail.
    private const int PauseMilliseconds = 100;

    private readonly IMailCluster _cluster;
    private readonly ConcurrentDictionary<string, ConcurrentBag<string>> _taken = new();
    private readonly Task _sending;
    private int _next;
    private volatile bool _isEnough;

    private LiveMail(IMailCluster cluster, IReadOnlyList<string> users)
    {
        _cluster = cluster;
        _sending = Task.WhenAll(Enumerable.Range(0, Senders).Select(_ => Task.Run(() => SendAsync(users))));
    }

    /// <summary>Delivers one message to each user, and then starts the continuous deliveries.</summary>
    public static async Task<LiveMail> StartWithOneEachAsync(IMailCluster cluster, IReadOnlyList<string> users)
    {
        await Parallel.ForEachAsync(
            users, new ParallelOptions { MaxDegreeOfParallelism = Senders }, async (user, _) => await cluster.DeliverAsync(user, "first"));
        var mail = new LiveMail(cluster, users);
        foreach (var user in users)
        {
            mail.Taken(user).Add("first");
        }

        return mail;
    }

    /// <summary>Stops the deliveries, and asserts that each message that got a 250 is stored exactly once.</summary>
    /// <returns>The total number of messages.</returns>
    public async Task<int> EndAsync()
    {
        _isEnough = true;
        await _sending;
        var sum = 0;
        foreach (var (user, ids) in _taken)
        {
            Xunit.Assert.Equal(ids.Order(StringComparer.Ordinal), await _cluster.IdsAsync(user));
            sum += ids.Count;
        }

        return sum;
    }

    private ConcurrentBag<string> Taken(string user) => _taken.GetOrAdd(user, _ => []);

    private async Task SendAsync(IReadOnlyList<string> users)
    {
        while (!_isEnough)
        {
            var number = Interlocked.Increment(ref _next);
            var user = users[number % users.Count];
            await _cluster.DeliverAsync(user, $"live-{number}");
            Taken(user).Add($"live-{number}");
            await Pace.PauseAsync(PauseMilliseconds);
        }
    }
}
