using System.Net.Http.Json;
using System.Net.Sockets;
using MailProxy.Operations.Moving;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class BusyStoreTests
{
    private const string BusyText = "4 users are being pulled already (Moves:MaxPulls): try again later.";

    [Theory]
    [InlineData(503, "busy", "Other words.", true)]
    [InlineData(503, "failed", BusyText, false)]
    [InlineData(503, "of-a-newer-store", BusyText, false)]
    public async Task A_drain_waits_by_the_code_and_not_by_the_words(int status, string code, string text, bool waits)
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        var target = (MemoryReferenceStore)rig.New;
        target.PullRefusal = new(status, "Refused", text, code);
        rig.Before([.. Enumerable.Repeat("new POST pull", 5)], () => target.PullRefusal = null);
        rig.Clock.Skips = TimeSpan.FromMilliseconds(100);

        var (exit, output) = await rig.RunAsync(new DrainStoreRequest { Store = "old" }, TestContext.Current.CancellationToken);

        Assert.True(exit == (waits ? 0 : 1), output);
        Assert.Equal(!waits, output.Contains(text, StringComparison.Ordinal));
        Assert.Equal(waits ? "a b" : "", rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task The_real_store_sends_the_code()
    {
        var stop = TestContext.Current.CancellationToken;
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var store = await RealReferenceStore.StartAsync("new", TimeProvider.System);
        var pull = new PullRequest("m1", $"http://{silent.LocalEndpoint}");
        foreach (var number in Enumerable.Range(0, 4))
        {
            await new StoreMoveClient(store.Http).PullAsync($"user{number}@example.org", pull, stop);
        }

        using var answer = await store.Http.PostAsJsonAsync($"/moves/users/{Alice}/pull", pull, MoveJson.Default.PullRequest, stop);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Assert.Equal(
            $$"""{"status":503,"title":"Temporary failure","detail":"{{BusyText}}","code":"busy"}""",
            await answer.Content.ReadAsStringAsync(stop));
    }
}
