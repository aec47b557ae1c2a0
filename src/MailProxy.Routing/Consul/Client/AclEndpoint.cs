using MailProxy.Routing.Consul.Setup;

namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's HTTP endpoints for access control.</summary>
public sealed class AclEndpoint(ConsulHttp http)
{
    /// <summary>Returns the rules that the client's token lacks, or null if this Consul does not tell. Changes nothing.</summary>
    public async Task<IReadOnlyList<ConsulRule>?> FindMissingAsync(IReadOnlyList<ConsulRule> rules, CancellationToken stop)
    {
        // Consul's own web page asks in this way, for up to 64 rights. The answer is 401 if access control is off.
        List<AclRight> asked = [.. rules.Select(rule => new AclRight(rule.Kind.Split('_')[0], rule.Name, rule.Access))];
        var body = JsonSerializer.SerializeToUtf8Bytes(asked, SetupJson.Default.ListAclRight);
        var reply = await http.SendAsync(HttpMethod.Post, "internal/acl/authorize", "", body, stop);
        if (reply.Status is 401 or 404 or 405 or 501)
        {
            return null;
        }

        var answers = reply.Require().Json(SetupJson.Default.ListAclRight);
        return [.. rules.Where((_, index) => answers.ElementAtOrDefault(index)?.Allow != true)];
    }

    /// <summary>Makes the policy, or gives it these rules. Returns false if it had them.</summary>
    public async Task<bool> WritePolicyAsync(ConsulPolicy policy, CancellationToken stop)
    {
        var reply = await http.ReadAsync($"acl/policy/name/{policy.Name}", "", default, stop);

        // Some versions answer 403 for a policy that does not exist. A token without the right fails at the write.
        var known = reply.Status is 403 or 404 ? null : reply.Require().Json(SetupJson.Default.AclPolicy);
        if (known?.Rules == policy.Text)
        {
            return false;
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(new(policy.Name, policy.Text), SetupJson.Default.AclPolicy);
        var path = known is null ? "acl/policy" : $"acl/policy/{known.Id}";
        (await http.SendAsync(HttpMethod.Put, path, "", body, stop)).Require();
        return true;
    }

    /// <summary>Returns the description of each token, by its accessor.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ListTokensAsync(CancellationToken stop)
    {
        var reply = await http.ReadAsync("acl/tokens", "", new(Consistent: true), stop);
        return reply.Require().Json(SetupJson.Default.ListAclToken)
            .ToDictionary(token => token.AccessorId, token => token.Description);
    }

    public async Task CreateTokenAsync(AclToken token, CancellationToken stop)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(token, SetupJson.Default.AclToken);
        (await http.SendAsync(HttpMethod.Put, "acl/token", "", body, stop)).Require();
    }

    public async Task DeleteTokenAsync(string accessor, CancellationToken stop) =>
        (await http.SendAsync(HttpMethod.Delete, $"acl/token/{ConsulKey.Escape(accessor)}", "", null, stop)).Require();
}

internal sealed record AclRight(string Resource, string? Segment, string Access, bool? Allow = null);

/// <param name="AccessorId">The token's public name, a UUID.</param>
public sealed record AclToken(
    [property: JsonPropertyName("AccessorID")] string AccessorId, [property: JsonPropertyName("SecretID")] string? SecretId,
    string Description, IReadOnlyList<AclPolicy>? Policies = null);

public sealed record AclPolicy(string Name, string? Rules = null, [property: JsonPropertyName("ID")] string? Id = null);
