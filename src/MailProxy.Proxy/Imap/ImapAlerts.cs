namespace MailProxy.Proxy.Imap;

/// <summary>The alerts that a store sends at login, e.g. that a quota is nearly used up. Clients must show alerts to the user (RFC 9051 7.1, ALERT).</summary>
internal static class ImapAlerts
{
    // The maximum number of alerts at one login, and the maximum length of an alert in characters. Only a broken store sends more or longer alerts.
    private const int Most = 10;
    public const int Longest = 500;

    public static void AddIfAlert(ref List<string>? texts, ImapResponse response)
    {
        if (response is { Code.Length: 5, Text.Length: > 0 } && response.Code.Equals("ALERT", StringComparison.OrdinalIgnoreCase)
            && (texts ??= []).Count < Most)
        {
            texts.Add(TextOf(response));
        }
    }

    /// <summary>Returns the response's text, shortened and without control characters, so that it is safe to send to a client.</summary>
    public static string TextOf(ImapResponse response)
    {
        var text = response.Text.Any(char.IsControl) ? string.Concat(response.Text.Where(character => !char.IsControl(character))) : response.Text;
        return text.Length <= Longest ? text : text[..Longest];
    }
}
