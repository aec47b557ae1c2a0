namespace MailProxy.Dev.Agent.Acl;

/// <param name="Accessor">The token's public id. The id is not secret, so error messages can contain it.</param>
/// <param name="Rules">The rights of the token; null if it has all rights.</param>
internal sealed record AclToken(string Accessor, IReadOnlyList<AclRule>? Rules)
{
    /// <summary>The management token, which has all rights. If access control is off, every request has these rights.</summary>
    public static readonly AclToken Management = new("management", null);

    /// <summary>The rights of a request without a token: none, because the default policy is <c>deny</c>.</summary>
    public static readonly AclToken Anonymous = new("anonymous", []);

    public bool MayRead(string resource, string name) => Allowed(resource, name, Rules) >= AclPolicy.Read;

    public bool MayWrite(string resource, string name) => Allowed(resource, name, Rules) == AclPolicy.Write;

    /// <summary>
    /// Returns true if the token has the right to write all keys that begin with <paramref name="prefix"/>. If a rule forbids writing even one of these keys,
    /// the result is false.
    /// </summary>
    public bool MayWriteTree(string prefix) => Rules is null
        || (Allowed("key", prefix, Rules.Where(r => r.IsPrefix)) == AclPolicy.Write
            && !Rules.Any(r => r.Resource == "key" && r.Policy != AclPolicy.Write && r.Name.StartsWith(prefix, StringComparison.Ordinal)));

    /// <summary>The error message that Consul sends when the token lacks a right.</summary>
    public string Refusal(string resource, string access, string name) =>
        $"Permission denied: token with AccessorID '{Accessor}' lacks permission '{resource}:{access}' on \"{name}\"";

    // A rule for the exact name applies first. If there is none, the rule with the longest matching prefix applies. If several rules have the same name, a
    // "deny" rule wins. Without a "deny" rule, the rule that allows the most wins.
    private static AclPolicy Allowed(string resource, string name, IEnumerable<AclRule>? rules) => rules is null
        ? AclPolicy.Write
        : rules.Where(r => r.Resource == resource && (r.IsPrefix ? name.StartsWith(r.Name, StringComparison.Ordinal) : name == r.Name))
            .OrderBy(r => r.IsPrefix)
            .ThenByDescending(r => r.Name.Length)
            .ThenByDescending(r => r.Policy == AclPolicy.Deny)
            .ThenByDescending(r => r.Policy)
            .FirstOrDefault()?.Policy ?? AclPolicy.Deny;
}

/// <summary>The rights that an access rule gives. Each value includes the rights of the value before it.</summary>
internal enum AclPolicy
{
    Deny,

    Read,

    /// <summary>
    /// Allows reading keys, and listing a folder of keys. If Consul's setting <c>acl.enable_key_list_policy</c> is on, listing needs this value or
    /// <see cref="Write"/>.
    /// </summary>
    List,

    Write,
}

/// <summary>A rule of a policy, such as <c>key_prefix "mailproxy/" { policy = "read" }</c>.</summary>
/// <param name="Resource">The kind of resource, such as <c>key</c>, <c>service</c>, <c>node</c>, <c>session</c> or <c>agent</c>.</param>
/// <param name="Name">The name of a resource, or a prefix of such names.</param>
internal sealed record AclRule(string Resource, string Name, bool IsPrefix, AclPolicy Policy);
