namespace MailProxy.Moves.Stores;

/// <summary>The names that a store lists. Some may be of users who have moved away, or of accounts without mail.</summary>
/// <param name="IsComplete">True if they were read from the folders that have the mail.</param>
internal sealed record ForeignUsers(IReadOnlyList<string> Names, bool IsComplete);
