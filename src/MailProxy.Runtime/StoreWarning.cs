namespace MailProxy.Runtime;

/// <summary>Something that is wrong with a store that still runs.</summary>
/// <param name="Code">Null if the warning came without one: from an older store, or from an operator's own check.</param>
/// <param name="Text">For people. Proxies up to commit e2ebe377 know no codes, and look for phrases in it.</param>
public sealed record StoreWarning(StoreWarningCode? Code, string Text);
