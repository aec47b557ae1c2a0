namespace MailProxy.Runtime;

/// <summary>Something that is wrong with a store that still runs.</summary>
/// <param name="Code">Null if the warning came without one, from an operator's own check.</param>
/// <param name="Text">For people.</param>
public sealed record StoreWarning(StoreWarningCode? Code, string Text);
