namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>Decides which errors a client is allowed to see while processes die.</summary>
internal static class ChaosFaults
{
    /// <summary>Records a closed connection. If it closed in the middle of a response, a check after the run decides whether that was allowed.</summary>
    public static void Note(ChaosJournal journal, string user, string kind, string proxy, double began, ChaosCutException cut)
    {
        journal.Count(cut.IsTorn ? "connections cut within a response" : "connections cut between responses");
        journal.Note(user, $"{kind} by {proxy}: {cut.Message}");
        if (cut.IsTorn)
        {
            journal.Torn.Enqueue(new TornResponse(user, $"{kind} by {proxy}: {cut.Message}", proxy, began, ChaosClock.Now));
        }
    }

    /// <summary>Checks a refusal. It must be temporary, and must never report a wrong password.</summary>
    public static void JudgeRefusal(ChaosJournal journal, string user, string what, string verdict)
    {
        journal.Count("temporary refusals");
        journal.Note(user, $"{what}: {verdict}");
        if (!verdict.Contains("[UNAVAILABLE]", StringComparison.Ordinal) && !verdict.Contains("[SYS/TEMP]", StringComparison.Ordinal)
            && !verdict.Contains("[IN-USE]", StringComparison.Ordinal))
        {
            journal.Violate(user, $"{what}: refused for good: {verdict}");
        }
    }
}
