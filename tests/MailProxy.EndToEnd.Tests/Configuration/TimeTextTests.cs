using System.Globalization;
using MailProxy.Runtime;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class TimeTextTests
{
    [Theory]
    [InlineData("30s", "00:00:30")]
    [InlineData("5m", "00:05:00")]
    [InlineData("1h", "01:00:00")]
    [InlineData("2d", "2.00:00:00")]
    [InlineData("250ms", "00:00:00.2500000")]
    [InlineData("1h30m", "01:30:00")]
    [InlineData("1.5 H", "01:30:00")]
    [InlineData("90 min", "01:30:00")]
    [InlineData("0", "00:00:00")]
    [InlineData(" 00:00:30 ", "00:00:30")]
    [InlineData("1.02:03:04.5", "1.02:03:04.5000000")]
    public void Times_can_be_written_with_units(string text, string time)
    {
        Assert.True(TimeText.TryRead(text, out var read, out var doubt));
        Assert.Equal(time, read.ToString("c", CultureInfo.InvariantCulture));
        Assert.Null(doubt);
    }

    [Theory]
    [InlineData("30", "30.00:00:00", "'30' means 30 days; write 30d for that, 30s for seconds.")]
    [InlineData("00:05", "00:05:00", "'00:05' means 5 minutes; write 00:05:00 for that, 5s for seconds.")]
    [InlineData("24:00:00", "24.00:00:00", "'24:00:00' means 24 days; write 24d for that, 24h for hours.")]
    public void Ambiguous_times_keep_their_meaning_and_are_reported(string text, string time, string doubt)
    {
        Assert.True(TimeText.TryRead(text, out var read, out var told));
        Assert.Equal(time, read.ToString("c", CultureInfo.InvariantCulture));
        Assert.Equal(doubt, told);
    }

    [Theory]
    [InlineData("")]
    [InlineData("soon")]
    [InlineData("5 x")]
    [InlineData("1.2.3s")]
    [InlineData("9999999999d")]
    [InlineData("30.0")]
    public void Other_texts_are_not_times(string text) => Assert.False(TimeText.TryRead(text, out _, out _));

    [Fact]
    public void Times_in_the_format_of_dotnet_are_read()
    {
        var random = new Random(2112);
        for (var i = 0; i < 10_000; i++)
        {
            var time = TimeSpan.FromTicks(random.NextInt64(TimeSpan.MaxValue.Ticks >> random.Next(60)));
            Assert.True(TimeText.TryRead(time.ToString("c", CultureInfo.InvariantCulture), out var read, out var doubt));
            Assert.Equal(time, read);
            Assert.Null(doubt);
        }
    }
}
