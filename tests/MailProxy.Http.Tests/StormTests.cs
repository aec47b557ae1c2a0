using System.Net;
using System.Net.Sockets;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Health;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>More requests than a store's address may have new connections under way. The test decides which connections reach the store.</summary>
public sealed class StormTests : HttpTierFixture
{
    private readonly TcpListener _gate = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _connections = [];

    protected override FakeTimeProvider Time { get; } = new();

    protected override StoreHealthOptions HealthOptions { get; } = new() { LoginsAtOnce = 2, Failures = 1 };

    [Fact]
    public async Task Requests_wait_their_turn_and_a_client_that_has_left_costs_the_store_nothing()
    {
        var (first, second) = await TakeAllTurnsAsync();
        using var leaving = new CancellationTokenSource();
        var gone = AskAsync(leaving.Token);
        await WaitingAsync(1);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
        await Eventually.TrueAsync(() => Tier.Requests(null).Count == 2);
        Time.Advance(TimeSpan.FromMilliseconds(250));
        await WaitingAsync(0);

        await LetThroughAsync(_connections[0]);
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK], await Task.WhenAll(first, second));
        Assert.False(_gate.Pending());
    }

    [Fact]
    public async Task The_queue_of_a_store_that_dies_hears_so_at_once()
    {
        var (first, _) = await TakeAllTurnsAsync();
        var queued = AskAsync();
        await WaitingAsync(1);
        _gate.Stop();
        _connections[0].Dispose();
        Assert.All(await Task.WhenAll(first, queued), status => Assert.Equal(HttpStatusCode.ServiceUnavailable, status));
        Assert.Single(Health.Down);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_timeout_marks_a_store_as_down_unless_it_serves_a_queue(bool isServing)
    {
        Open();
        var unlucky = AskAsync();
        await AcceptAsync();
        Assert.True(Turns.TryTake(Time.GetTimestamp(), out var other));
        var queued = Turns.WaitAsync(Patience, () => false, CancellationToken.None);
        Time.Advance(TimeSpan.FromMilliseconds(10));
        other.End(isServing);
        await queued;

        Time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await unlucky);
        Assert.Equal(isServing ? 0 : 1, Health.Down.Count);
    }

    public override async ValueTask DisposeAsync()
    {
        _gate.Dispose();
        _connections.ForEach(connection => connection.Dispose());
        await base.DisposeAsync();
    }

    private Runtime.TurnQueue Turns => Health.Queues.Of(Router.Route("alice@example.org", null).Store!.Candidates[0].For(StoreService.Http)!);

    private Task WaitingAsync(int count) => Eventually.TrueAsync(() => Turns.Waiting == count);

    private void Open()
    {
        _gate.Start();
        Router.SetStore("store-1", (IPEndPoint)_gate.LocalEndpoint);
    }

    private async Task<(Task<HttpStatusCode> First, Task<HttpStatusCode> Second)> TakeAllTurnsAsync()
    {
        Open();
        var first = AskAsync();
        await AcceptAsync();
        var second = AskAsync();
        await AcceptAsync();
        return (first, second);
    }

    private async Task AcceptAsync() => _connections.Add(await _gate.AcceptTcpClientAsync().WaitAsync(Patience));

    private async Task<HttpStatusCode> AskAsync(CancellationToken leave = default)
    {
        using var response = await Client.SendAsync(Request(new Uri(User, "/v1/me"), "alice@example.org"), leave).WaitAsync(Patience, CancellationToken.None);
        return response.StatusCode;
    }

    private async Task LetThroughAsync(TcpClient proxy)
    {
        var store = new TcpClient();
        _connections.Add(store);
        await store.ConnectAsync(First!.EndPoint);
        _ = proxy.GetStream().CopyToAsync(store.GetStream());
        _ = store.GetStream().CopyToAsync(proxy.GetStream());
    }
}
