using System.Text.Json.Serialization;

namespace MailProxy.Dev.Agent.Acl;

/// <summary>The JSON of a token in requests and answers of <c>PUT /v1/acl/token</c>.</summary>
/// <param name="Policies">The policies that give the token its rights. The agent reads only the ids of these policies.</param>
internal sealed record AclTokenBody(
    [property: JsonPropertyName("AccessorID")] string? AccessorId, [property: JsonPropertyName("SecretID")] string? SecretId,
    IReadOnlyList<AclPolicyBody>? Policies);

/// <summary>The JSON of a policy in requests and answers of <c>PUT /v1/acl/policy</c>.</summary>
/// <param name="Id">The id that the agent has given to the policy; null in requests.</param>
/// <param name="Rules">The rules in the format that <see cref="AclRuleReader"/> reads.</param>
internal sealed record AclPolicyBody([property: JsonPropertyName("ID")] string? Id, string? Name, string? Rules);
