namespace MailProxy.Routing.Consul.Client;

/// <summary>Finds the ACL rule that would have allowed a refused request. The rule is written in the syntax of Consul's policies.</summary>
internal static class MissingRule
{
    private const string Key = "kv/";

    /// <summary>Returns the rule for a request, or null if the rule is not known.</summary>
    /// <param name="method">The HTTP method. GET needs the right to read, all other methods the right to write.</param>
    /// <param name="path">The path below <c>/v1/</c>, percent-encoded.</param>
    /// <param name="isList">
    /// True if the request lists keys. Consul refuses such a request only if its setting <c>acl.enable_key_list_policy</c> is on. The rule then needs the
    /// policy <c>"list"</c>.
    /// </param>
    public static string? Of(HttpMethod method, string path, bool isList)
    {
        var policy = method != HttpMethod.Get ? "write" : isList ? "list" : "read";
        return path switch
        {
            _ when path.StartsWith(Key, StringComparison.Ordinal) => OfKey(Uri.UnescapeDataString(path[Key.Length..]), policy),
            _ when path.StartsWith("agent/", StringComparison.Ordinal) => Rule("service", "its name", policy),
            _ when path.StartsWith("session/", StringComparison.Ordinal) => Rule("session_prefix", "", policy),
            _ => null,
        };
    }

    /// <summary>
    /// Returns a rule for the whole folder that contains the key. A rule for the key alone would be useless, because nobody writes a rule for each user's key.
    /// </summary>
    public static string OfKey(string key, string policy) => Rule("key_prefix", key[..(key.LastIndexOf('/') + 1)], policy);

    private static string Rule(string kind, string name, string policy) => $"{kind} \"{name}\" {{ policy = \"{policy}\" }}";
}
