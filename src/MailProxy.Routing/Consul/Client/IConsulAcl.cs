using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Routing.Consul.Client;

public interface IConsulAcl
{
    /// <summary>Returns the rules that the client's token lacks, or null if this Consul does not tell. Changes nothing.</summary>
    Task<IReadOnlyList<ConsulRule>?> FindMissingAsync(IReadOnlyList<ConsulRule> rules, CancellationToken stop);

    /// <summary>Makes the policy, or gives it these rules. Returns false if it had them.</summary>
    Task<bool> WritePolicyAsync(ConsulPolicy policy, CancellationToken stop);

    /// <summary>Returns the description of each token, by its accessor.</summary>
    Task<IReadOnlyDictionary<string, string>> ListTokensAsync(CancellationToken stop);

    Task CreateTokenAsync(AclToken token, CancellationToken stop);

    Task DeleteTokenAsync(string accessor, CancellationToken stop);
}

/// <param name="AccessorId">The token's public name, a UUID.</param>
public sealed record AclToken(
    [property: JsonPropertyName("AccessorID")] string AccessorId, [property: JsonPropertyName("SecretID")] string? SecretId,
    string Description, IReadOnlyList<AclPolicy>? Policies = null);

public sealed record AclPolicy(string Name, string? Rules = null, [property: JsonPropertyName("ID")] string? Id = null);
