using MailProxy.Configuration;
using MailProxy.Proxy.Accept;
using MailProxy.Proxy.Sessions;
using MailProxy.Routing.Catalog;
using MailProxy.Runtime;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class SettingRangesTests
{
    [Fact]
    public void Settings_at_their_limits_are_accepted()
    {
        Assert.Empty(SettingRanges.Validate(new DrainOptions { Grace = TimeSpan.Zero, Deadline = TimeSpan.FromDays(1), LeastRate = 1_000_000 }, "Drain"));
        Assert.Empty(SettingRanges.Validate(new LimitOptions { MessageSize = long.MaxValue, Recipients = 1 }, "Limits"));
    }

    [Fact]
    public void Settings_out_of_range_are_named_with_their_limits()
    {
        Assert.Equal(
            [
                "Drain:Grace: give a time from 0 to 1d.", "Drain:Deadline: give a time above 0 and up to 1d.",
                "Drain:LeastRate: give a number from 0 to 1000000.",
            ],
            SettingRanges.Validate(new DrainOptions { Grace = TimeSpan.FromTicks(-1), Deadline = TimeSpan.Zero, LeastRate = -1 }, "Drain"));
        Assert.Equal(["L:Connections: give a number of 1 or more."], SettingRanges.Validate(new ListenerOptions { Port = 0, Connections = 0 }, "L"));
        Assert.Equal(
            ["S:Ports:Imap: give a number from 1 to 65535."],
            SettingRanges.Validate(new StaticStoreOptions { Ports = { [StoreService.Imap] = 0, [StoreService.Pop3] = 110 } }, "S"));
    }

    [Theory]
    [InlineData(50, "50ms")]
    [InlineData(1_500, "1500ms")]
    [InlineData(90_000, "90s")]
    [InlineData(2_100_000, "35m")]
    [InlineData(86_400_000, "1d")]
    public void Times_have_their_largest_unit_that_fits(int milliseconds, string text) =>
        Assert.Equal(text, SettingRanges.Text(TimeSpan.FromMilliseconds(milliseconds)));
}
