namespace MailProxy.Operations.Audit;

/// <summary>Words the result of a change for the audit.</summary>
internal static class AuditResult
{
    /// <summary>For long work, which may end with its process or its node.</summary>
    public const string Begun = "begun";

    public const string Interrupted = "interrupted; it may have taken effect in part";

    /// <param name="lastReport">What the operation has reported last, or null.</param>
    /// <param name="isInterrupted">True if the operation was told to stop.</param>
    public static string Of(Answer answer, Answer? lastReport, bool isInterrupted)
    {
        switch (answer.Outcome)
        {
            case Outcome.Done:
                return answer.Outcome.Word();
            case Outcome.Stopped:
                return $"{answer.Outcome.Word()}: {FirstLine(lastReport?.ToText())}";
            case Outcome.DoneWithWarning:
                return $"{answer.Outcome.Word()}: {FirstLine(answer.ToText())}";
        }

        if (answer is Ended)
        {
            return $"{(isInterrupted ? Interrupted : "failed")}: {FirstLine(lastReport?.ToText())}";
        }

        return answer.IsGood ? $"{answer.Outcome.Word()}: {string.Join(' ', answer.Warnings(isChange: true))}" : $"exit code 1: {FirstLine(answer.ToText())}";
    }

    public static string Of(Exception failure, bool isInterrupted) => isInterrupted ? Interrupted : $"failed: {FirstLine(failure.Message)}";

    private static string FirstLine(string? text) => (text ?? "").Trim().Split('\n')[0];
}
