namespace MailProxy.Operations.Tests;

public sealed class AgeTests
{
    [Theory]
    [InlineData("1h30m", 90.0)]
    [InlineData("90min", 90.0)]
    [InlineData("0d", 0.0)]
    [InlineData("1M", null)]
    [InlineData("7", null)]
    [InlineData("12:30", null)]
    [InlineData("9999999d", null)]
    public void An_age_needs_a_unit_that_cannot_be_mistaken(string text, double? minutes) => Assert.Equal(minutes, Request.AgeOf(text)?.TotalMinutes);
}
