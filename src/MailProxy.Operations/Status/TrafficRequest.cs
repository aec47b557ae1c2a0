namespace MailProxy.Operations.Status;

public sealed record TrafficRequest : Request<TrafficAnswer>;
