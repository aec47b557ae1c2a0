using MailProxy.Directory;
using MailProxy.Http.Users;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace MailProxy.Http.Tests;

/// <summary>A request can end between the moment at which a list, a kick or a move finds it, and the moment at which they use it.</summary>
public sealed class RunningRequestsTests : IDisposable
{
    private const string Alice = "alice@example.org";

    private readonly DefaultHttpContext _context = new() { TraceIdentifier = "first", Request = { Method = "PROPFIND" } };
    private readonly Lifetime _lifetime = new();
    private readonly RunningRequests _running;
    private readonly RunningRequest _request;

    public RunningRequestsTests()
    {
        var router = new FixedRouter();
        _context.Features.Set<IHttpRequestLifetimeFeature>(_lifetime);
        _running = new RunningRequests(router, TimeProvider.System);
        _request = _running.Add(_context, new DirectoryUser(Alice, null, new Dictionary<string, string>()), router.Route(Alice, null));
    }

    [Fact]
    public void A_kick_aborts_a_running_request()
    {
        Assert.Equal(1, _running.Kick("first"));
        Assert.True(_lifetime.IsAborted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_request_that_has_just_ended_is_described_as_it_was(bool hasNext)
    {
        Finish(hasNext);

        var described = _request.Describe(TimeProvider.System);
        Assert.Equal(("first", "PROPFIND", Alice), (described.Id, described.Phase, described.User));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_kick_that_comes_too_late_ends_nothing(bool hasNext)
    {
        var ended = _running.KickUsers(_ =>
        {
            Finish(hasNext);
            return true;
        });

        Assert.False(_lifetime.IsAborted);
        Assert.Equal(0, ended);
    }

    public void Dispose() => _running.Dispose();

    // Kestrel uses the context again for the connection's next request, which can be another user's.
    private void Finish(bool hasNext)
    {
        _running.Remove(_request);
        _context.Uninitialize();
        if (hasNext)
        {
            _context.Initialize(new DefaultHttpContext { TraceIdentifier = "next" }.Features);
            _context.Features.Set<IHttpRequestLifetimeFeature>(_lifetime);
        }
    }

    private sealed class Lifetime : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public bool IsAborted { get; private set; }

        public void Abort() => IsAborted = true;
    }
}
