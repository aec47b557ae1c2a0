using System.Text.RegularExpressions;
using MailProxy.Moves;
using MailProxy.Runtime;

namespace MailProxy.WebConsole.Parts;

/// <summary>Formats numbers and identifiers for display.</summary>
internal static partial class Words
{
    /// <summary>Sorts the numbers within texts by their value. .NET can do that only with ICU, which the program lacks.</summary>
    public static IComparer<string?> Order { get; } =
        Comparer<string?>.Create((one, other) => StringComparer.OrdinalIgnoreCase.Compare(SortKey(one), SortKey(other)));

    /// <summary>Returns a text that sorts as <see cref="Order"/> does.</summary>
    public static string SortKey(string? text) => Digits().Replace(text ?? "", number => number.Value.PadLeft(20, '0'));

    /// <summary>Turns a reason label from the metrics, such as <c>bad_credentials</c>, into plain words.</summary>
    public static string Of(string reason) => reason switch
    {
        "bad_credentials" => "wrong name or password",
        "" => "no reason",
        _ => reason.Replace('_', ' '),
    };

    /// <summary>True if a login failed because of the cluster, and not because of its client.</summary>
    public static bool IsFault(string reason) =>
        reason is "directory_unavailable" or "no_route" or "user_held" || reason.StartsWith("store_", StringComparison.Ordinal);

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

    /// <summary>Returns null for a field that was left empty.</summary>
    public static string? Given(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    public static string Number(long? count) => count?.ToString("N0", CultureInfo.InvariantCulture) ?? "-";

    public static string Count(int count, string one, string many) => Amount.Of(count, one, many, "N0");

    public static string Wait(TrafficCounts counts) => TrafficAnswer.Milliseconds(counts) is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time:N0} ms") : "-";

    /// <summary>The store's state in one word, which agrees with the list of problems.</summary>
    public static string StateOf(StoreAnswer store, StatusAnswer status)
    {
        bool Has(ProblemKind kind) => status.Problems.Any(problem => problem.Kind == kind.Name && problem.Subject == store.Id);
        return store.Operator == StoreState.Offline ? "offline"
            : Has(ProblemKinds.StoreDown) || store.Health == StoreState.Offline ? "down"
            : Has(ProblemKinds.StoreFull) || Has(ProblemKinds.ServerFull) ? "full"
            : ProblemKinds.ByName.Values.Any(kind => kind is { IsOfStore: true, Severity: Severity.Critical } && Has(kind)) ? "failing"
            : Has(ProblemKinds.StoreSlowLogins) || Has(ProblemKinds.StoreSlowCommands) || Has(ProblemKinds.StoreSlowMail) ? "slow"
            : store.Operator == StoreState.Draining ? "draining"
            : ProblemKinds.ByName.Values.Any(kind => kind.IsOfStore && Has(kind)) ? "needs care" : "online";
    }

    public static string StateOf(ProxyAnswer proxy) => proxy switch
    {
        { Node: null } => "no answer",
        { Node.State: not "serving" } => proxy.Node.State,
        { Node.IsReady: false } => "not ready",
        { Listed.HasLostConsul: true } => "without Consul",
        _ => "serving",
    };

    public static string Of(StoreState state) => state.ToString().ToLowerInvariant();

    /// <summary>Turns a report of an operation into text for display.</summary>
    public static string OfProgress(Answer report) => report switch
    {
        MoveAnswer { Value: MoveStepLine { Messages: { } messages } } => $"{Amount.Of(messages, "message")} copied",
        MoveAnswer { Value: MoveStepLine step } => $"{step.Step}: {step.Text}",
        HoldAnswer hold => $"{hold.User}: {hold.State}",
        _ => report.ToText()?.Trim() ?? "",
    };

    public static string Size(long octets) => Amount.Size(octets);

    /// <summary>Joins a refusal's reason and its detail, which often begins with the same words.</summary>
    public static string Of(AdminRefused login) => login.Detail.Length == 0 ? Of(login.Reason)
        : login.Reason == "bad_credentials" ? login.Detail : $"{Of(login.Reason)}: {login.Detail}";

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
