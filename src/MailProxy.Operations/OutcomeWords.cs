namespace MailProxy.Operations;

internal static class OutcomeWords
{
    public static string Word(this Outcome outcome) => outcome switch
    {
        Outcome.Done => "done",
        Outcome.DoneInPart => "done in part",
        Outcome.DoneWithWarning => "done with a warning",
        Outcome.Stopped => "stopped",
        _ => "failed",
    };
}
