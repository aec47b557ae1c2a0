using MailProxy.Moves;

namespace MailProxy.WebConsole.Parts;

/// <summary>Formats numbers and identifiers for display.</summary>
internal static class Words
{
    /// <summary>Turns a reason label from the metrics, such as <c>bad_credentials</c>, into plain words.</summary>
    public static string Of(string reason) => reason switch
    {
        "bad_credentials" => "wrong name or password",
        "" => "no reason",
        _ => reason.Replace('_', ' '),
    };

    public static string OfRule(RouteReason rule) => rule switch
    {
        RouteReason.Pin => "the user's pin",
        RouteReason.DirectoryHome => "the user's home in the directory",
        RouteReason.Domain => "the domain's store",
        RouteReason.Slot => "the user's slot",
        _ => rule.ToString(),
    };

    public static string Age(double seconds) => seconds switch
    {
        < 60 => string.Create(CultureInfo.InvariantCulture, $"{seconds:0} s"),
        < 3600 => string.Create(CultureInfo.InvariantCulture, $"{seconds / 60:0} min"),
        < 86400 => string.Create(CultureInfo.InvariantCulture, $"{seconds / 3600:0.0} h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{seconds / 86400:0.0} days"),
    };

    public static string Octets(long octets) => octets switch
    {
        < 1000 => string.Create(CultureInfo.InvariantCulture, $"{octets} B"),
        < 1_000_000 => string.Create(CultureInfo.InvariantCulture, $"{octets / 1e3:0.0} kB"),
        < 1_000_000_000 => string.Create(CultureInfo.InvariantCulture, $"{octets / 1e6:0.0} MB"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{octets / 1e9:0.0} GB"),
    };

    public static string Time(DateTimeOffset? time) => time?.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) ?? "";

    public static string Count(int count, string one, string many) => $"{count.ToString("N0", CultureInfo.InvariantCulture)} {(count == 1 ? one : many)}";

    /// <summary>Removes the sentences that suggest a command line, because the page offers a button instead.</summary>
    public static string WithoutCommands(string text) =>
        string.Join(' ', text.Split(". ").Where(sentence => !sentence.Contains("mailproxy ", StringComparison.Ordinal) && !sentence.Contains("--", StringComparison.Ordinal))
            .Select(sentence => sentence.TrimEnd('.') + "."));

    /// <summary>The store's effective state, which combines what the proxies, an operator and Consul's checks say.</summary>
    public static string StateOf(StoreAnswer store) => store.Unreachable.Count > 0 ? "unreachable" : store.Operator == StoreState.Offline ? "offline"
        : store is { Operator: StoreState.Draining, Health: StoreState.Online } ? "draining" : Of(store.Health);

    public static bool IsBad(StoreAnswer store) => StateOf(store) is "offline" or "unreachable";

    public static string Of(StoreState state) => state.ToString().ToLowerInvariant();

    /// <summary>Turns a report of an operation into text for display.</summary>
    public static string OfProgress(Answer report) => report switch
    {
        MoveAnswer { Value: MoveStepLine { Messages: { } messages } } => $"{messages} {(messages == 1 ? "message" : "messages")} copied",
        MoveAnswer { Value: MoveStepLine step } => $"{step.Step}: {step.Text}",
        MoveAnswer { Value: BulkMoveProgress sum } => $"{sum.Moved} users moved, {sum.Left} left; {sum.UsersPerMinute} a minute",
        HoldAnswer hold => $"{hold.User}: {hold.State}",
        _ => report.ToText()?.Trim() ?? "",
    };

    public static string Size(long octets) => RoomOperations.Size(octets)!;
}
