using System.Text.RegularExpressions;
using Microsoft.JSInterop;

namespace MailProxy.WebConsole.Api;

/// <summary>Formats times in the zone of one browser. Until the page is interactive, that is UTC.</summary>
public sealed partial class BrowserClock
{
    private TimeZoneInfo _zone = TimeZoneInfo.Utc;

    /// <summary>Completes when the browser has told its zone, or has failed to.</summary>
    public Task Known { get; private set; } = Task.CompletedTask;

    /// <summary>The zone, for the option <c>--zone</c>.</summary>
    public string ZoneId => _zone == TimeZoneInfo.Utc ? "+00:00" : _zone.Id;

    public string Zone => ZoneOf(Local(DateTimeOffset.UtcNow));

    public void Ask(IJSRuntime browser) => Known = AskAsync(browser);

    public string Format(DateTimeOffset time, string form) => Local(time).ToString(form, CultureInfo.InvariantCulture);

    /// <summary>Returns the time without its zone.</summary>
    public string Brief(DateTimeOffset? time) => time is { } known ? Format(known, "yyyy-MM-dd HH:mm:ss") : "";

    public string Time(DateTimeOffset? time) => time is { } known ? $"{Brief(known)} {ZoneOf(Local(known))}" : "";

    /// <summary>Rewrites the times in a sentence of a node, which are in UTC.</summary>
    public string InZone(string text) => UtcTime().Replace(
        text, found => DateTimeOffset.TryParse(found.Value, CultureInfo.InvariantCulture, out var time) ? Time(time) : found.Value);

    [GeneratedRegex(@"\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ")]
    private static partial Regex UtcTime();

    private static string ZoneOf(DateTimeOffset time) => time.Offset == TimeSpan.Zero ? "UTC" : time.ToString("'UTC'zzz", CultureInfo.InvariantCulture);

    private DateTimeOffset Local(DateTimeOffset time) => TimeZoneInfo.ConvertTime(time, _zone);

    private async Task AskAsync(IJSRuntime browser)
    {
        try
        {
            var names = await browser.InvokeAsync<string>("mailproxy.zones");
            _zone = names.Split(' ').Select(OperatorZone.Find).FirstOrDefault(zone => zone is not null) ?? _zone;
        }
        catch (Exception exception) when (exception is JSException or JSDisconnectedException or OperationCanceledException)
        {
            // Each time names its zone, so UTC misleads nobody.
        }
    }
}
