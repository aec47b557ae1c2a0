using System.Globalization;
using System.Text.Json;
using MailProxy.Logging;
using Serilog.Events;
using Serilog.Formatting.Display;
using Serilog.Parsing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Logging;

public sealed class PlainJsonFormatterTests
{
    private static readonly DateTimeOffset At = new(2026, 3, 4, 5, 6, 7, TimeSpan.Zero);

    [Theory]
    [InlineData(LogEventLevel.Warning, "{Protocol} session {Session} ended: \"{Why}\" after {Seconds:0.000} s, {Octets} octets")]
    [InlineData(LogEventLevel.Information, "{Missing} stays as it is, and {{braces}} too")]
    public void The_message_is_the_line_that_the_console_shows(LogEventLevel level, string template)
    {
        var line = Line(level, template, ("Protocol", "imaps"), ("Session", "a\\b"), ("Why", "said \"no\""), ("Seconds", 1.5), ("Octets", 24L));
        using var console = new StringWriter(CultureInfo.InvariantCulture);
        new MessageTemplateTextFormatter("{Message:l}", CultureInfo.InvariantCulture).Format(line, console);
        using var json = Written(line);
        Assert.Equal(console.ToString(), json.RootElement.GetProperty("@m").GetString());
        Assert.Equal("2026-03-04T05:06:07.0000000Z", json.RootElement.GetProperty("@t").GetString());
        Assert.Equal(level == LogEventLevel.Information ? null : "Warning", json.RootElement.TryGetProperty("@l", out var told) ? told.GetString() : null);
        Assert.Equal(
            ("imaps", 1.5, 24),
            (json.RootElement.GetProperty("Protocol").GetString(), json.RootElement.GetProperty("Seconds").GetDouble(),
                json.RootElement.GetProperty("Octets").GetInt32()));
    }

    [Fact]
    public void An_exception_is_a_field_of_its_own()
    {
        using var json =
            Written(new LogEvent(At, LogEventLevel.Error, new InvalidOperationException("broken"), new MessageTemplateParser().Parse("It broke"), []));
        Assert.Contains("broken", json.RootElement.GetProperty("@x").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_line_for_fail2ban_keeps_its_quotes()
    {
        var line = Line(LogEventLevel.Warning, "Passwords are guessed from {Client}: too many wrong ones", ("Client", "198.51.100.7"));
        line.AddOrUpdateProperty(new("EventId", new StructureValue([new("Id", new ScalarValue(1)), new("Name", new ScalarValue("Guessing"))])));
        using var json = Written(line);
        Assert.Equal("Passwords are guessed from \"198.51.100.7\": too many wrong ones", json.RootElement.GetProperty("@m").GetString());
    }

    private static LogEvent Line(LogEventLevel level, string template, params (string Name, object Value)[] values) => new(
        At, level, null, new MessageTemplateParser().Parse(template), values.Select(value => new LogEventProperty(value.Name, new ScalarValue(value.Value))));

    private static JsonDocument Written(LogEvent line)
    {
        using var output = new StringWriter(CultureInfo.InvariantCulture);
        new PlainJsonFormatter().Format(line, output);
        Assert.EndsWith("}" + Environment.NewLine, output.ToString(), StringComparison.Ordinal);
        return JsonDocument.Parse(output.ToString());
    }
}
