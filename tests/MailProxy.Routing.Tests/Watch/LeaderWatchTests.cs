using System.Collections.Concurrent;
using System.Net;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Watch;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Watch;

public sealed class LeaderWatchTests
{
    [Theory]
    [InlineData("a a a", false)]
    [InlineData("a b", true)]
    [InlineData("a none b", true)]
    [InlineData("a error a", true)]
    [InlineData("a error none error", false)]
    public async Task A_blocking_query_is_sent_again_for_the_rest_of_its_time_when_consuls_servers_have_changed(string answers, bool isSentAgain)
    {
        var (time, agent) = (new FakeTimeProvider(), new Agent());
        using var consul = new ConsulClient(new ConsulOptions { Address = "http://127.0.0.1:8500" }, agent, time);
        using var stop = new CancellationTokenSource();
        var watch = new LeaderWatch(consul, time);
        var query = consul.Kv.ListAsync("mailproxy/users/", new ConsulQuery(7, TimeSpan.FromSeconds(25)), stop.Token);
        await Eventually.TrueAsync(() => agent.Queries.Count == 1);
        time.Advance(TimeSpan.FromSeconds(10));

        foreach (var answer in answers.Split(' '))
        {
            agent.Leader = answer;
            await watch.CheckAsync(CancellationToken.None);
        }

        Assert.Equal(isSentAgain, agent.Queries.First().Cancel.IsCancellationRequested);
        await Eventually.TrueAsync(() => agent.Queries.Last().Text.EndsWith($"index=7&wait={(isSentAgain ? 15 : 25)}000ms", StringComparison.Ordinal));
        Assert.False(query.IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
    }

    // Tells the leader, and answers no query.
    private sealed class Agent : HttpMessageHandler
    {
        public string Leader { get; set; } = "";

        public ConcurrentQueue<(string Text, CancellationToken Cancel)> Queries { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath != "/v1/status/leader")
            {
                Queries.Enqueue((request.RequestUri.Query, cancellationToken));
                return new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
            }

            var status = Leader == "error" ? HttpStatusCode.InternalServerError : HttpStatusCode.OK;
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(Leader == "none" ? "\"\"" : $"\"{Leader}\"") });
        }
    }
}
