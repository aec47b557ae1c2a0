namespace MailProxy.Moves;

/// <summary>A move cannot begin or continue. The message tells the operator what is wrong and what to do.</summary>
internal sealed class MoveException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the stores contradict the move's record, so that the usual advice to resume it would be wrong.</summary>
    public bool IsAboutStaleRecord { get; init; }

    /// <summary>One of <see cref="MoveCauses"/>, or null.</summary>
    public string? Cause { get; init; } = (inner as MoveException)?.Cause;
}
