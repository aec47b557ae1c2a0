using System.Net;
using System.Net.Sockets;
using MailProxy.Runtime;
using MailProxy.Testing;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Names;

public sealed class HostResolverTests
{
    private const string Host = "store.example.org";

    private static readonly IPAddress Old = IPAddress.Parse("192.0.2.1");
    private static readonly IPAddress New = IPAddress.Parse("192.0.2.2");

    private readonly FakeTimeProvider _time = new();
    private readonly HostResolver _resolver;
    private Task<IPAddress[]> _answer = Task.FromResult<IPAddress[]>([Old]);
    private int _lookups;

    public HostResolverTests() => _resolver = new(
        _ =>
        {
            Interlocked.Increment(ref _lookups);
            return _answer;
        },
        _time);

    [Fact]
    public async Task An_answer_is_cached_for_two_seconds()
    {
        Assert.Equal([Old], await ResolveAsync());
        _answer = Task.FromResult<IPAddress[]>([New]);
        _time.Advance(TimeSpan.FromSeconds(1.9));
        Assert.Equal([Old], await ResolveAsync());
        Assert.False(_resolver.HasLost(Host, Old.MapToIPv6()));

        _time.Advance(TimeSpan.FromSeconds(0.1));

        Assert.Equal([New], await ResolveAsync());
        Assert.Equal((true, false, 2), (_resolver.HasLost(Host, Old), _resolver.HasLost(Host, New), _lookups));
    }

    [Theory]
    [InlineData(SocketError.TryAgain)]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.TooManyOpenSockets)]
    public async Task The_last_good_answer_outlasts_a_failure_and_is_reported(SocketError error)
    {
        await ResolveAsync();
        _answer = Task.FromException<IPAddress[]>(new SocketException((int)error));
        _time.Advance(TimeSpan.FromDays(1));

        Assert.Equal([Old], await ResolveAsync());
        Assert.Contains($"the DNS gives no address for {Host}", Assert.Single(_resolver.Problems), StringComparison.Ordinal);

        _answer = Task.FromResult<IPAddress[]>([Old]);
        _time.Advance(TimeSpan.FromSeconds(2));
        await ResolveAsync();
        Assert.Empty(_resolver.Problems);
    }

    [Fact]
    public async Task A_silent_dns_is_asked_once_and_delays_only_the_first_connections()
    {
        await ResolveAsync();
        _answer = new TaskCompletionSource<IPAddress[]>().Task;
        _time.Advance(TimeSpan.FromSeconds(2));

        var waiting = ResolveAsync();
        Assert.False(waiting.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(200));
        Assert.Equal([Old], await waiting);

        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.True(ResolveAsync().IsCompletedSuccessfully);
        await Eventually.TrueAsync(() => _lookups == 2);
    }

    [Fact]
    public async Task A_name_that_never_had_an_address_fails_and_names_the_dns()
    {
        _answer = Task.FromException<IPAddress[]>(new SocketException((int)SocketError.TryAgain));

        var failure = await Assert.ThrowsAsync<SocketException>(ResolveAsync);

        Assert.StartsWith($"the DNS gives no address for {Host}", failure.Message, StringComparison.Ordinal);
        Assert.Empty(_resolver.Problems);
    }

    [Fact]
    public async Task Kept_http_connections_are_given_up_when_their_name_loses_an_address()
    {
        await ResolveAsync();
        var handlers = 0;
        using var http = new HttpClient(new RenewedHandler(Create(), hasLostAddress => hasLostAddress ? Create() : null, _resolver));
        async Task<string> AskAfterAsync(params IPAddress[] addresses)
        {
            _answer = Task.FromResult(addresses);
            _time.Advance(TimeSpan.FromSeconds(2));
            await ResolveAsync();
            return await http.GetStringAsync(new Uri($"http://{Host}/"));
        }

        Assert.Equal("1", await AskAfterAsync(Old, New));
        Assert.Equal("2", await AskAfterAsync(New));
        Assert.Equal("2", await AskAfterAsync(New));

        NumberedHandler Create() => new(++handlers);
    }

    private Task<IReadOnlyList<IPAddress>> ResolveAsync() => _resolver.ResolveAsync(Host, CancellationToken.None).AsTask();

    private sealed class NumberedHandler(int number) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent($"{number}") });
    }
}
