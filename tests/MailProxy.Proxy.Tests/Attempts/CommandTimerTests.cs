using MailProxy.Proxy.Splice;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Attempts;

public sealed class CommandTimerTests
{
    private readonly FakeTimeProvider _time = new();
    private CommandTimer _timer;

    public CommandTimerTests() => _timer = new(_time.GetTimestamp(), _time);

    [Fact]
    public void A_slow_command_is_reported_at_once_and_only_once()
    {
        Assert.Equal(TimeSpan.FromSeconds(2), Command(milliseconds: 2_000));
        Assert.Null(_timer.End(_time));
    }

    [Fact]
    public void Of_quick_commands_the_slowest_is_reported_every_ten_seconds_and_at_the_end()
    {
        Assert.Null(Command(milliseconds: 300));
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(TimeSpan.FromMilliseconds(300), Command(milliseconds: 20));
        Assert.Null(Command(milliseconds: 50));
        Assert.Equal(TimeSpan.FromMilliseconds(50), _timer.End(_time));
    }

    [Fact]
    public void A_slow_upload_is_not_the_stores_time()
    {
        _timer.ClientSpoke(awaitsStore: true, _time);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TimeSpan.FromMilliseconds(5), Command(milliseconds: 5));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void At_the_end_a_wait_counts_only_if_it_was_for_the_store(bool awaitsStore)
    {
        _timer.ClientSpoke(awaitsStore, _time);
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(awaitsStore ? TimeSpan.FromSeconds(30) : null, _timer.End(_time));
    }

    private TimeSpan? Command(int milliseconds)
    {
        _timer.ClientSpoke(awaitsStore: true, _time);
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        return _timer.StoreSpoke(_time);
    }
}
