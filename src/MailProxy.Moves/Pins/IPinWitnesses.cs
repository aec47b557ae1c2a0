namespace MailProxy.Moves.Pins;

internal interface IPinWitnesses
{
    /// <summary>Asks each running proxy which pins it needs. With no pins, this shows who can answer.</summary>
    /// <param name="pins">The store of each pin, by user.</param>
    /// <param name="isDryRun">False to make the proxies forget older homes of the other users.</param>
    Task<IReadOnlyList<PinTestimony>> AskAsync(IReadOnlyDictionary<string, string> pins, bool isDryRun, CancellationToken stop);
}

/// <param name="Asked">The users about whom the proxy was asked.</param>
/// <param name="Needed">For each pin that must stay: the reason. Null if the proxy did not answer.</param>
internal sealed record PinTestimony(string Node, IReadOnlyCollection<string> Asked, IReadOnlyDictionary<string, string>? Needed, string? Problem);
