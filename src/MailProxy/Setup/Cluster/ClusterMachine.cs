namespace MailProxy.Setup.Cluster;

/// <summary>An entry of <c>Machines</c> in a cluster's file.</summary>
internal sealed class ClusterMachine
{
    /// <summary>The name of its folder, of its node in Consul, and of its proxy or store.</summary>
    public string Name { get; set; } = "";

    /// <summary>The IP address at which the other machines reach it.</summary>
    public string Address { get; set => field = PlainAddress.Of(value) ?? value; } = "";

    /// <summary>Further addresses from which its connections may come. Dovecots let a proxy log in only from its known addresses.</summary>
    public List<string> OtherAddresses { get; set; } = [];

    public List<MachineRole> Roles { get; set; } = [];

    internal IEnumerable<string> Addresses => OtherAddresses.Select(other => PlainAddress.Of(other) ?? other).Prepend(Address);

    internal bool IsIpV6 => PlainAddress.IsIpV6(Address);

    internal bool HasAgent => Roles.Exists(role => role != MachineRole.Dovecot);

    /// <summary>True if it runs <c>mailproxy proxy</c>, and so logs in at stores.</summary>
    internal bool RunsProxy => Is(MachineRole.Proxy) || Is(MachineRole.Operations);

    internal bool ServesMail => Is(MachineRole.Proxy) || Is(MachineRole.Store) || Is(MachineRole.Dovecot);

    public bool Is(MachineRole role) => Roles.Contains(role);

    public string At(int port) => new IPEndPoint(IPAddress.Parse(Address), port).ToString();

    public IEnumerable<string> Validate(string path)
    {
        // The name is a label in DNS names (RFC 1123 2.1), and stands in scripts without quotes.
        var isLabel = Name is { Length: > 0 and < 64 } and [not '-', ..] and [.., not '-']
            && Name.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');
        if (!isLabel || Name is ClusterSecrets.Folder or ClusterSetup.Policies)
        {
            yield return $"{path}:Name: give up to 63 small letters, digits and hyphens, such as proxy-1, but not secrets or policies.";
        }

        if (PlainAddress.Of(Address) is null)
        {
            yield return $"{path}:Address: give the IP address at which other machines reach it, such as 192.0.2.11 or 2001:db8::11.";
        }

        if (OtherAddresses.Exists(other => PlainAddress.Of(other) is null))
        {
            yield return $"{path}:OtherAddresses: give single IP addresses, such as 192.0.2.111 or 2001:db8::11.";
        }

        if (Roles.Count == 0 || Roles.Count(role => role != MachineRole.Consul) > 1)
        {
            yield return $"{path}:Roles: give one of proxy, operations, store and dovecot, or consul, or consul with one of these.";
        }
    }
}

internal enum MachineRole
{
    Consul,
    Operations,
    Proxy,
    Store,
    Dovecot,
}
