using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

public sealed class MemoryTrimTests : IDisposable
{
    private const long Step = 2 * 1024 * 1024;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250);

    private readonly FakeTimeProvider _time = new();
    private readonly Proxy.Sessions.MemoryTrim _trim;
    private long _allocated = 100 * Step;
    private long _live = 1_000_000;
    private int _trims;
    private int _youngCollections;
    private int _releases;

    public MemoryTrimTests() => _trim = new(_time, () => _allocated, () => _live, () => _trims++, () => _youngCollections++, () => _releases++);

    public void Dispose() => _trim.Dispose();

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void One_collection_follows_a_burst(int steps)
    {
        Burst(steps);
        Assert.Equal(0, _trims);
        Pass(2);
        Assert.Equal(1, _trims);
        Pass(1_000);
        Assert.Equal(1, _trims);
    }

    [Fact]
    public void Nothing_is_collected_during_a_burst()
    {
        for (var i = 0; i < 100; i++)
        {
            Burst(1);
        }

        Assert.Equal(0, _trims);
    }

    [Fact]
    public void A_few_logins_are_not_a_burst()
    {
        for (var i = 0; i < 7; i++)
        {
            Burst(1);
            Pass(10);
        }

        Assert.Equal(0, _trims);
        Burst(1);
        Pass(2);
        Assert.Equal(1, _trims);
    }

    [Fact]
    public void Collections_are_at_least_five_seconds_apart()
    {
        Burst(10);
        Pass(2);
        Burst(10);
        Pass(18);
        Assert.Equal(1, _trims);
        Pass(2);
        Assert.Equal(2, _trims);
    }

    [Fact]
    public void Nothing_is_collected_when_sessions_would_notice_the_pause()
    {
        _live = 49 * 1024 * 1024;
        Burst(10);
        Pass(100);
        Assert.Equal(0, _trims);
    }

    [Fact]
    public void A_quiet_node_collects_its_young_objects_once_for_each_step()
    {
        Pass(10);
        _youngCollections = 0;
        Burst(1);
        Burst(1);
        Assert.Equal(0, _youngCollections);
        Pass(1_000);
        Assert.Equal(1, _youngCollections);
    }

    [Fact]
    public void Native_memory_is_released_with_a_collection_and_twice_after_it()
    {
        Burst(10);
        Pass(2);
        Assert.Equal(1, _releases);
        Pass(8);
        Assert.Equal(1, _releases);
        Pass(1_000);
        Assert.Equal(3, _releases);
    }

    [Fact]
    public void Native_memory_is_not_released_during_a_burst()
    {
        Burst(10);
        Pass(2);
        for (var i = 0; i < 100; i++)
        {
            Burst(1);
        }

        Assert.Equal(1, _releases);
    }

    private void Burst(int steps)
    {
        _allocated += steps * Step;
        Pass(1);
    }

    private void Pass(int looks)
    {
        for (var i = 0; i < looks; i++)
        {
            _time.Advance(Look);
        }
    }
}
