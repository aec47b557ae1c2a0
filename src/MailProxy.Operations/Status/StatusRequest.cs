namespace MailProxy.Operations.Status;

public sealed record StatusRequest : Request<StatusAnswer>;
