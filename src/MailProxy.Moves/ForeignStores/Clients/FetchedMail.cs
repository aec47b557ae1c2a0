namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>A message with its content.</summary>
internal sealed record FetchedMail(Mail Mail, byte[] Content, DateTimeOffset Date);
