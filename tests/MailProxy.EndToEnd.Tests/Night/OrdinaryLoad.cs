using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Night;

/// <summary>
/// Each second: two logins, a message from outside, a message to outside, and spam for a name that does not exist. One of ten logins has a mistyped password.
/// Every five seconds, there is mail for a full mailbox, and mail and a login for an account that gets closed.
/// </summary>
internal sealed class OrdinaryLoad : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly Task _running;
    private int _done;
    private int _failed;

    public OrdinaryLoad(NightCluster night) => _running = RunAsync(night);

    /// <summary>The attempts so far. Those that are expected to fail count as neither.</summary>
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
        string[] users = [.. night.Users.Skip(1), .. NightDovecot.Users];
        Task SendAsync(string user, int step) => MailSender.SendAsync(cluster.Port(25), "me@example.net", [user], Messages.Make($"night{step}"));
        for (var step = 0; !_end.IsCancellationRequested; step++)
        {
            var (user, isMistyped) = (users[random.Next(users.Length)], step % 2 == 0 && random.Next(10) == 0);
            attempts.RemoveAll(attempt => attempt.IsCompleted);
            attempts.Add(CountAsync(isMistyped, (step % 4) switch
            {
                1 => SendAsync(user, step),
                3 => night.SubmitAsync(user, 1),
                _ => LogInAsync(cluster, user, isMistyped ? $"secre{step}" : "secret"),
            }));
            var leaver = NightCluster.Leavers[step / 20 % NightCluster.Leavers.Count];
            attempts.Add(CountAsync(mayFail: true, (step % 20) switch
            {
                1 => SendAsync(NightDovecot.Full[step / 20 % NightDovecot.Full.Count], step),
                5 => SendAsync(leaver, step),
                9 => LogInAsync(cluster, leaver, "secret"),
                _ when step % 4 == 2 => SendAsync($"guess{step}@example.org", step),
                _ => Task.CompletedTask,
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

    private async Task CountAsync(bool mayFail, Task attempt)
    {
        await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Add(ref attempt.IsCompletedSuccessfully ? ref _done : ref _failed, mayFail ? 0 : 1);
    }
}
