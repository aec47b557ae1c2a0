namespace MailProxy.Operations;

/// <summary>How a change has ended. The audit and the console use the same words for it.</summary>
internal enum Outcome
{
    Done,

    /// <summary>Some proxies may have missed it.</summary>
    DoneInPart,

    /// <summary>It has taken effect, but may not do what the operator has meant.</summary>
    DoneWithWarning,

    /// <summary>An operator has stopped it.</summary>
    Stopped,

    Failed,
}
