namespace MailProxy.Operations.Sessions;

public sealed record LoginsRequest : Request<LoginsAnswer>;
