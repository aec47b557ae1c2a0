namespace MailProxy.Operations.Admin;

/// <summary>Marks an endpoint that takes a POST from <see cref="AdminRole.Support"/> too.</summary>
public sealed class OpenToSupport;
