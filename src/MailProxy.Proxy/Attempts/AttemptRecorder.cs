namespace MailProxy.Proxy.Attempts;

/// <summary>Completes the record of each attempt, remembers the successes, and hands the record to <c>status</c>. Thread-safe.</summary>
/// <param name="traffic">Null if nobody can ask for the node's problems.</param>
public sealed class AttemptRecorder(SuccessMemory memory, Lateness lateness, TrafficTally? traffic, TimeProvider time)
{
    /// <summary>A shorter wait is no sign of trouble, whoever has caused it.</summary>
    internal static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(1);

    public SuccessMemory Memory => memory;

    /// <summary>Call this once for each attempt, when it has just ended. Returns the complete record.</summary>
    public Attempt Record(Attempt attempt)
    {
        Complete(ref attempt);
        return attempt;
    }

    /// <summary>The same in place, for the records of each successful login.</summary>
    public void Complete(ref Attempt attempt)
    {
        memory.Note(ref attempt);
        if (attempt.Took is { } took && took >= Noticeable && WasLateFor(took))
        {
            attempt.Took = null;
            attempt.WasLate |= attempt.Outcome == OutcomeCodes.CommandUnanswered;
        }

        traffic?.Add(attempt);
    }

    private bool WasLateFor(TimeSpan wait) =>
        lateness.WasLateSince(time.GetTimestamp() - (long)(wait.TotalSeconds * time.TimestampFrequency));
}
