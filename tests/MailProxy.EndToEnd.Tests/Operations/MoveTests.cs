using MailKit;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

[Collection(nameof(MovesCollection))]
public sealed class MoveTests(DevClusterFixture cluster)
{
    [Fact]
    public Task A_pin_ends_a_session_in_idle_and_the_next_login_goes_to_the_new_store() => PinAsync();

    // This measures real time, which no quick test may depend on.
    [Fact]
    [Trait(Tier.Name, Tier.Slow)]
    public async Task A_pin_ends_a_session_in_idle_within_a_second()
    {
        // The machine may stall for a second, but not in five attempts.
        var times = new List<TimeSpan>();
        while (!times.Exists(time => time < TimeSpan.FromSeconds(1)))
        {
            Assert.True(times.Count < 5, $"The sessions ended so long after the pin: {string.Join(", ", times)}");
            times.Add(await PinAsync());
        }
    }

    // Returns the time from the pin to the end of the session.
    private async Task<TimeSpan> PinAsync()
    {
        var user = cluster.TakeUser("store-1");
        await MailSender.SendAsync(cluster.Port(25), "me@example.net", [user], Messages.Make("before-the-move"));
        using var client = await MailClients.ImapAsync(cluster, user);
        var inbox = client.Inbox!;
        await inbox.OpenAsync(FolderAccess.ReadOnly);
        Assert.Equal(1, inbox.Count);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var idle = client.IdleAsync(patience.Token);
        var watch = System.Diagnostics.Stopwatch.StartNew();
        using (var http = new HttpClient())
        {
            using var put = await http.PutAsync(new Uri($"http://127.0.0.1:{cluster.Port(7500)}/v1/kv/mailproxy/users/{user}"), new StringContent("store-2"));
            Assert.Equal("true", (await put.Content.ReadAsStringAsync()).Trim());
        }

        await Assert.ThrowsAsync<MailKit.Net.Imap.ImapProtocolException>(() => idle.WaitAsync(patience.Token));
        var ended = watch.Elapsed;

        // A pin (the user's route in Consul) does not move mail. This only tests where the login goes, and why.
        Assert.Empty(await MailClients.ReadInboxAsync(cluster, user));
        await cluster.Process.SeeAsync($"{user} from 127.0.0.1");
        await cluster.Process.SeeAsync($"goes to store-2 because of pin mailproxy/users/{user}");
        await cluster.Process.SeeAsync("moved to store-2 (pin");
        return ended;
    }
}
