namespace MailProxy.Operations.Moving;

public sealed record MoveDomainRequest : BulkRequest
{
    [Argument("DOMAIN", "The domain, as in the users' names.")]
    public required string Domain { get; init; }

    [Argument("STORE", "The store to move to.")]
    public required string Store { get; init; }

    internal override string? Problem() =>
        Uri.CheckHostName(Domain) != UriHostNameType.Dns || Domain.EndsWith('.') ? $"'{Domain}' is not a domain." : StoresProblem("STORE", [Store]) ?? base.Problem();
}
