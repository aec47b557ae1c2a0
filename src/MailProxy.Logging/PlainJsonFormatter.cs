using Serilog.Formatting;
using Serilog.Formatting.Compact;
using Serilog.Formatting.Json;
using Serilog.Parsing;

namespace MailProxy.Logging;

/// <summary>
/// Writes log lines in Serilog's compact JSON format, one object on each line. The message is the same as on the console. With Serilog's own formatter, the
/// values in the message would have quotes, and a search for "imaps session" would find nothing.
/// </summary>
internal sealed class PlainJsonFormatter : ITextFormatter
{
    // In the message about guessed passwords, values keep their quotes, because the filter for fail2ban expects them.
    private const string GuessedPasswordsEvent = "Guessing";

    private static readonly JsonValueFormatter Values = new(typeTagName: "$type");

    public void Format(LogEvent logEvent, TextWriter output)
    {
        output.Write("{\"@t\":\"");
        output.Write(logEvent.Timestamp.UtcDateTime.ToString("O", CultureInfo.InvariantCulture));
        output.Write("\",\"@m\":");
        JsonValueFormatter.WriteQuotedJsonString(TextOf(logEvent), output);
        output.Write(",\"@i\":\"");
        output.Write(EventIdHash.Compute(logEvent.MessageTemplate.Text).ToString("x8", CultureInfo.InvariantCulture));
        output.Write('"');
        if (logEvent.Level != LogEventLevel.Information)
        {
            Write("@l", logEvent.Level.ToString(), output);
        }

        if (logEvent.Exception is { } exception)
        {
            Write("@x", exception.ToString(), output);
        }

        if (logEvent.TraceId is { } trace)
        {
            Write("@tr", trace.ToHexString(), output);
        }

        if (logEvent.SpanId is { } span)
        {
            Write("@sp", span.ToHexString(), output);
        }

        foreach (var (name, value) in logEvent.Properties)
        {
            output.Write(',');

            // The format reserves property names that begin with @. If one of our names begins with @, that @ is doubled.
            JsonValueFormatter.WriteQuotedJsonString(name.StartsWith('@') ? "@" + name : name, output);
            output.Write(':');
            Values.Format(value, output);
        }

        output.WriteLine('}');
    }

    private static bool IsAboutGuessing(LogEvent logEvent) =>
        logEvent.Level == LogEventLevel.Warning
        && logEvent.Properties.GetValueOrDefault("EventId") is StructureValue id
        && id.Properties.Any(part => part is { Name: "Name", Value: ScalarValue { Value: GuessedPasswordsEvent } });

    private static void Write(string name, string value, TextWriter output)
    {
        output.Write(",\"");
        output.Write(name);
        output.Write("\":");
        JsonValueFormatter.WriteQuotedJsonString(value, output);
    }

    private static string TextOf(LogEvent logEvent)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        var isQuoted = IsAboutGuessing(logEvent);
        foreach (var token in logEvent.MessageTemplate.Tokens)
        {
            if (!isQuoted && token is PropertyToken property
                && logEvent.Properties.GetValueOrDefault(property.PropertyName) is ScalarValue { Value: string plain })
            {
                text.Write(plain);
            }
            else
            {
                token.Render(logEvent.Properties, text, CultureInfo.InvariantCulture);
            }
        }

        return text.ToString();
    }
}
