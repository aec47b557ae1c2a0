namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>A connection ended.</summary>
/// <param name="isTorn">True if the connection ended in the middle of a line or a literal.</param>
/// <param name="isReset">True if the connection was reset. A reset may discard octets in transit.</param>
/// <param name="text">The part of the last line that was read.</param>
internal sealed class ChaosCutException(bool isTorn, bool isReset, string text)
    : Exception($"cut{(isTorn ? " within a line or literal" : "")}{(isReset ? " by a reset" : "")}: '{text}'")
{
    /// <summary>True if the connection ended in the middle of a line or a literal.</summary>
    public bool IsTorn => isTorn;

    /// <summary>True if the connection was reset.</summary>
    public bool IsReset => isReset;
}
