namespace MailProxy.Logging;

/// <summary>
/// Escapes control characters in logged text, for example as <c>\u001b</c>. Otherwise clients could forge log lines, or send commands to a terminal.
/// </summary>
internal sealed class ControlCharacterEscaper : ILogEventEnricher
{
    public void Enrich(LogEvent logEvent, ILogEventPropertyFactory propertyFactory)
    {
        List<LogEventProperty>? changed = null;
        foreach (var (name, value) in logEvent.Properties)
        {
            if (value is ScalarValue { Value: string text } && text.Any(char.IsControl))
            {
                (changed ??= []).Add(new LogEventProperty(name, new ScalarValue(ControlCharacters.Escape(text))));
            }
        }

        foreach (var property in changed ?? [])
        {
            logEvent.AddOrUpdateProperty(property);
        }
    }
}
