using System.Collections.Concurrent;
using MailProxy.Dev.Agent;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Routing.Tests.Watch;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Membership;

public sealed class ProxyMembershipTests
{
    private static readonly ConsulKeys Keys = new("mailproxy");

    // The watches of the proxy's own keys make no pause that the tests could take for its turn's.
    private static readonly Consul.Watch.WatchOptions Rare = new() { MinInterval = TimeSpan.FromHours(1), FirstBackoff = TimeSpan.FromHours(1) };

    [Fact]
    public async Task An_idle_proxy_renews_its_session_and_writes_almost_nothing()
    {
        await using var agent =
            await EmbeddedConsulAgent.StartAsync(new EmbeddedAgentOptions { Port = 0 }, new RecordingLogger(), new FakeTimeProvider(), CancellationToken.None);
        using var handler = new CountingHandler();
        using var consul = new ConsulClient(new ConsulOptions { Address = agent.Address }, handler, TimeProvider.System);
        var (time, routes) = (new PauseWatchingTime(), new AppliedRoutes(5, 0, null));
        await using var membership = new ProxyMembership(consul, Keys, new("proxy-1", "1"), () => Volatile.Read(ref routes), Rare, time, new RecordingLogger());
        membership.Start();
        await membership.ListedAsync.WaitAsync(TimeSpan.FromSeconds(20));
        for (var second = 0; second < 50; second++)
        {
            await time.PassPauseAsync();
        }

        // Four proxies together may send at most three requests per second to Consul. That includes each proxy's five watches, which repeat their queries every
        // 30 s.
        await time.SeePauseAsync();
        Assert.Equal(2, handler.Count("PUT /v1/kv/"));
        Assert.InRange(handler.Count("PUT /v1/session/renew/"), 9, 11);
        Assert.Equal(3 + handler.Count("PUT /v1/session/renew/"), handler.Count("PUT "));

        // The proxy reports a new version of its routes within a second.
        Volatile.Write(ref routes, new AppliedRoutes(6, 0, null));
        time.Advance(TimeSpan.FromSeconds(1));
        await time.SeePauseAsync();
        Assert.Equal(3, handler.Count("PUT /v1/kv/"));
    }

    [Theory]
    [InlineData("Missing node registration")]
    [InlineData("Missing check 'serfHealth' registration")]
    public async Task A_proxy_is_listed_once_its_Consul_agent_has_joined(string trouble)
    {
        var isKnown = false;
        var answers = new ConcurrentQueue<string>();
        var consul = new ConsulClient(
            new ConsulOptions { Address = "c.test:1" },
            new AnsweringHandler(path =>
            {
                answers.Enqueue(path);
                return !path.StartsWith("/v1/session/create", StringComparison.Ordinal) ? (200, "true") : Volatile.Read(ref isKnown)
                    ? (200, """{"ID":"s-1"}""") : (500, trouble);
            }),
            TimeProvider.System);
        var time = new PauseWatchingTime();
        await using var membership = new ProxyMembership(consul, Keys, new("proxy-1", "1"), () => new(0, 0, null), Rare, time, new RecordingLogger());
        membership.Start();
        await time.PassPauseAsync();
        await time.SeePauseAsync();
        Assert.False(membership.ListedAsync.IsCompleted);
        Assert.Contains(trouble, membership.Problem, StringComparison.Ordinal);

        Volatile.Write(ref isKnown, true);
        time.Advance(TimeSpan.FromSeconds(1));
        await membership.ListedAsync.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Null(membership.Problem);
    }
}
