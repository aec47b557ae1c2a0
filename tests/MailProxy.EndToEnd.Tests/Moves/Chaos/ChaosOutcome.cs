namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>How a move command ended.</summary>
internal enum ChaosOutcome
{
    /// <summary>The user is at the new store.</summary>
    Moved,

    /// <summary>The move was undone, and the user stays at the old store.</summary>
    TakenBack,

    /// <summary>The command was refused, interrupted or killed. An unfinished move may be left.</summary>
    Open,
}
