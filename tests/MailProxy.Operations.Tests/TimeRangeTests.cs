using System.Globalization;
using MailProxy.Operations.Mail;

namespace MailProxy.Operations.Tests;

public sealed class TimeRangeTests
{
    // 03:15 in a zone that is one hour ahead.
    private static readonly DateTimeOffset Now = new(2027, 3, 2, 2, 15, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("03:00", "03:30", "02 02:00", "02 02:30")]
    [InlineData("03:00", "09:00", "02 02:00", "02 08:00")]
    [InlineData("23:00", "01:00", "01 22:00", "02 00:00")]
    [InlineData("14:00", "15:00", "01 13:00", "01 14:00")]
    [InlineData(null, "03:30", null, "02 02:30")]
    [InlineData("02:00Z", null, "02 02:00", null)]
    [InlineData("2h", "30m", "02 00:15", "02 01:45")]
    [InlineData("2027-03-01T03:00", "2027-03-01T03:00Z", "01 02:00", "01 03:00")]
    public void Times_are_read_in_the_operators_zone(string? since, string? until, string? first, string? last)
    {
        var range = TimeRange.Of(since, until, Now, OperatorZone.Find("+01:00")!);
        static string? Utc(DateTimeOffset? time) => time?.UtcDateTime.ToString("dd HH:mm", CultureInfo.InvariantCulture);
        Assert.Equal((first, last), (Utc(range.Since), Utc(range.Until)));
    }

    [Fact]
    public void Two_times_of_day_give_a_range_of_up_to_a_day_that_has_begun()
    {
        var random = new Random(53);
        for (var round = 0; round < 2_000; round++)
        {
            string TimeOfDay() => $"{random.Next(24)}:{random.Next(60):00}";
            var (since, until, now) = (TimeOfDay(), TimeOfDay(), Now.AddMinutes(random.Next(100_000)));
            var range = TimeRange.Of(since, until, now, OperatorZone.Find($"{"+-"[random.Next(2)]}{random.Next(13):00}:30")!);
            var isSane = range.Since <= now && range.Since > now.AddDays(-1) && range.Until > range.Since;
            Assert.True(isSane && range.Until - range.Since <= TimeSpan.FromHours(25), $"{since} {until} {now} {range}");
        }
    }

    [Theory]
    [InlineData("../../etc/passwd")]
    [InlineData("/etc/localtime")]
    [InlineData("+15:00")]
    [InlineData("Nowhere/Else")]
    [InlineData("")]
    public void Other_texts_are_no_zone(string text) => Assert.Null(OperatorZone.Find(text));
}
