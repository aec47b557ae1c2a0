namespace MailProxy.Nodes.Reloading;

/// <summary>The answer to <c>POST /v1/reload</c>.</summary>
/// <param name="Applied">Changed settings that the node uses without a restart.</param>
/// <param name="NeedRestart">Changed settings that the node uses only after a restart.</param>
/// <param name="Errors">Errors in the configuration. If there are any errors, the node keeps its old settings.</param>
/// <param name="Problems">Problems while the new settings were applied, such as a listener that cannot be opened.</param>
public sealed record AdminReload(string Node, IReadOnlyList<string> Applied, IReadOnlyList<string> NeedRestart, IReadOnlyList<string> Errors,
    IReadOnlyList<string> Problems)
{
    /// <summary>Settings that are probably a mistake.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
