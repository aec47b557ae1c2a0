namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>
/// After the run, checks the connections that ended in the middle of a response. Such an end is allowed if the proxy or the user's store was killed during the
/// connection. It is also allowed if the proxy logged that it cut the connection. The proxy does that when it wants to send BYE but the current response takes
/// too long, for example because the client does not read.
/// </summary>
internal static class TornResponses
{
    /// <summary>Returns the responses that were cut off although no kill and no log line of the proxy explains it.</summary>
    public static IEnumerable<TornResponse> Inexcusable(
        IEnumerable<TornResponse> torn, IReadOnlyCollection<ChaosEvent> kills, IReadOnlyList<ServingSpan> spans, Func<string, IEnumerable<string>> linesOf) =>
        torn.Where(one => !kills.Any(kill => kill.Text.EndsWith(one.Proxy, StringComparison.Ordinal) && IsWithin(kill.At, one))
            && !spans.Any(span => span.User == one.User && span.IsKilled && IsWithin(span.Until, one))
            && !linesOf(one.Proxy)
                .Any(line => line.Contains(", cut.", StringComparison.Ordinal) && line.Contains($"user {one.User},", StringComparison.Ordinal)));

    // Allow one second of tolerance. A kill is recorded just before it happens, and a span ends only when the process is seen dead.
    private static bool IsWithin(double at, TornResponse one) => at > one.Began - 1 && at < one.Ended + 1;
}
