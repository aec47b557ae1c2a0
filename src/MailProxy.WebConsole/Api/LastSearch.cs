namespace MailProxy.WebConsole.Api;

/// <summary>The latest search of mail in one browser tab, so that Back shows its result without another search.</summary>
public sealed class LastSearch
{
    /// <summary>The page's URL, which has the search's fields.</summary>
    public string? Url { get; private set; }

    public MailAnswer? Found { get; private set; }

    public DateTimeOffset At { get; private set; }

    /// <param name="found">Null while the search runs.</param>
    public void Keep(string url, MailAnswer? found) => (Url, Found, At) = (url, found, DateTimeOffset.UtcNow);
}
