namespace MailProxy.Routing.Health;

/// <summary>A store's address that is down for this proxy.</summary>
/// <param name="Service">The service, e.g. <c>imap</c> or <c>lmtp</c>.</param>
public sealed record DownAddress(string Store, string Service, string Address, DateTimeOffset Since, string Reason);
