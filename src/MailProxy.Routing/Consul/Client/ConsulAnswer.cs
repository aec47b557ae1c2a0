namespace MailProxy.Routing.Consul.Client;

/// <summary>Consul's answer to a request that reads something.</summary>
/// <param name="Index">The value of the header X-Consul-Index, or 0 if the endpoint does not send it.</param>
/// <param name="Found">False if the key does not exist, the folder is empty, or the ACL hides the keys.</param>
/// <param name="KnownLeader">
/// True if Consul has a leader (header X-Consul-KnownLeader). This value may be out of date if the request waited for a change (a blocking query).
/// </param>
public sealed record ConsulAnswer<T>(T Value, ulong Index, bool Found = true, bool KnownLeader = true)
{
    /// <summary>True if the ACL hides a part of the result (header X-Consul-Results-Filtered-By-ACLs, since Consul 1.11).</summary>
    public bool IsFiltered { get; init; }
}
