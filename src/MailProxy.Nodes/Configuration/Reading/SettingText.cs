using System.ComponentModel;
using System.Globalization;

namespace MailProxy.Nodes.Configuration.Reading;

/// <summary>People and template tools write values in many forms. This class converts each value to the form that .NET's configuration reads.</summary>
public static class SettingText
{
    // Values that operators know from other products, but that are not valid here. Each comes with advice for the error message.
    private static readonly Dictionary<string, string> OtherNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["imaps"] = "write \"Protocol\": \"imap\", \"Tls\": \"implicit\"",
        ["pop3s"] = "write \"Protocol\": \"pop3\", \"Tls\": \"implicit\"",
        ["pop"] = "write pop3",
        ["smtps"] = "write \"Protocol\": \"submission\", \"Tls\": \"implicit\"",
        ["submissions"] = "write \"Protocol\": \"submission\", \"Tls\": \"implicit\"",
        ["smtp"] = "write mx for mail from other servers, submission for mail clients",
        ["managesieve"] = "write sieve",
        ["ssl"] = "write implicit for TLS from the first byte on, starttls for TLS by command",
        ["tls"] = "write implicit for TLS from the first byte on, starttls for TLS by command",
        ["warn"] = "write warning",
        ["info"] = "write information",
        ["trace"] = "write verbose",
    };

    /// <summary>Returns the converted value, or null if it is not valid for the type.</summary>
    /// <param name="warning">An explanation of the value if people often misunderstand it, otherwise null.</param>
    public static string? Read(string name, Type type, string value, out string? warning)
    {
        warning = null;
        if (type == typeof(string))
        {
            // Blanks at the beginning or end may belong to a password.
            return SettingNames.IsSecret(name) ? value : value.Trim();
        }

        var text = value.Trim();
        if (type == typeof(TimeSpan))
        {
            return TimeText.TryRead(text, out var time, out warning) ? time.ToString("c", CultureInfo.InvariantCulture) : null;
        }

        if (type.IsEnum)
        {
            return Enum.GetNames(type).FirstOrDefault(known => known.Equals(text, StringComparison.OrdinalIgnoreCase));
        }

        // Template tools and languages without integers may write 143.0 for 143.
        if (type != typeof(bool) && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && number == decimal.Truncate(number))
        {
            text = decimal.Truncate(number).ToString(CultureInfo.InvariantCulture);
        }

        return CanConvert(text, type) ? text : null;
    }

    /// <summary>Returns the reason why a value is not valid. The text continues a sentence that begins with the value.</summary>
    public static string Describe(Type type, string value)
    {
        if (type.IsEnum)
        {
            var names = Enum.GetNames(type).Select(name => name.ToLowerInvariant()).ToList();
            var hint = OtherNames.TryGetValue(value.Trim(), out var other) && names.Exists(name => other.Contains(name, StringComparison.Ordinal))
                ? $"; {other}"
                : NearestName.Find(value, names) is { } near ? $"; did you mean {near}?" : ".";
            return $"is not one of {string.Join(", ", names)}{hint}";
        }

        return type == typeof(bool) ? "is not true or false." : type == typeof(TimeSpan) ? $"is not a time like {TimeText.Examples}." : "is not a number.";
    }

    private static bool CanConvert(string text, Type type)
    {
        try
        {
            return TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text) is not null;
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or NotSupportedException or OverflowException)
        {
            return false;
        }
    }
}
