using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>Each second: two logins, a message from outside, and a message to outside. One of ten logins has a mistyped password.</summary>
internal sealed class OrdinaryLoad : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly Task _running;
    private int _done;
    private int _failed;

    public OrdinaryLoad(NightCluster night) => _running = RunAsync(night);

    /// <summary>The attempts so far. Mistyped passwords count as neither.</summary>
    public (int Done, int Failed) Counts => (_done, _failed);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }

    private async Task RunAsync(NightCluster night)
    {
        var (random, cluster, attempts) = (new Random(1), night.Cluster, new List<Task>());
        for (var step = 0; !_end.IsCancellationRequested; step++)
        {
            var (user, isMistyped) = (cluster.Users[random.Next(1, cluster.Users.Count)], step % 2 == 0 && random.Next(10) == 0);
            attempts.RemoveAll(attempt => attempt.IsCompleted);
            attempts.Add(CountAsync(isMistyped, (step % 4) switch
            {
                1 => MailSender.SendAsync(cluster.Port(25), "me@example.net", [user], Messages.Make($"night{step}")),
                3 => night.SubmitAsync(user, 1),
                _ => LogInAsync(cluster, user, isMistyped ? $"secre{step}" : "secret"),
            }));
            await Pace.PauseAsync(250);
        }

        await Task.WhenAll(attempts);
    }

    private static async Task LogInAsync(IMailCluster cluster, string user, string password)
    {
        using var client = await MailClients.ImapAsync(cluster, user, password: password);
        await client.DisconnectAsync(quit: true);
    }

    private async Task CountAsync(bool isMistyped, Task attempt)
    {
        await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Add(ref attempt.IsCompletedSuccessfully ? ref _done : ref _failed, isMistyped ? 0 : 1);
    }
}
