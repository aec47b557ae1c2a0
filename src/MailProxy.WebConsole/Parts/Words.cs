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

    public static string OfRule(string rule) => rule switch
    {
        "Pin" => "the user's pin",
        "DirectoryHome" => "the user's home in the directory",
        "Domain" => "the domain's store",
        "Slot" => "the user's slot",
        _ => rule,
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

    /// <summary>Turns one JSON line of a command's progress output into text for display.</summary>
    public static string OfProgress(JsonElement line)
    {
        string? Text(string name) => line.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value.ToString() : null;
        return Text("error") ?? (Text("heldSeconds") is { } held
                ? Text("done") == "True" ? $"{Text("user")} lives at {Text("store")} now; logins waited for {held} s." : $"{Text("user")} still lives at {Text("store")}."
            : Text("longestHoldSeconds") is { } longest ? $"{Text("moved")} users moved in {Text("seconds")} s; no login waited longer than {longest} s."
            : Text("failed") is { } failed && Text("reason") is { } reason ? $"{failed} was not moved: {reason}"
            : Text("left") is { } left ? $"{Text("moved")} users moved, {left} left; {Text("usersPerMinute")} a minute"
            : Text("places") is { } places ? $"{places} places and {Text("sessions")} sessions left"
            : Text("messages") is { } messages ? $"{messages} {(messages == "1" ? "message" : "messages")} copied"
            : Text("text") is { } text ? $"{Text("step")}: {text}"
            : Text("state") is { } state ? $"{Text("server") ?? Text("id") ?? Text("store")}: {state}"
            : line.ToString());
    }
}
