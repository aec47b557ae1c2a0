namespace MailProxy.Operations.Admin;

/// <summary>Marks an endpoint that changes nothing, although it takes a POST.</summary>
public sealed class OnlyLooks;
