namespace MailProxy.Setup.Cluster;

/// <summary>An entry of <c>Machines</c> in a cluster's file.</summary>
internal sealed class ClusterMachine
{
    /// <summary>The name of its folder, of its node in Consul, and of its proxy or store.</summary>
    public string Name { get; set; } = "";

    /// <summary>The IP address at which the other machines reach it.</summary>
    public string Address { get; set; } = "";

    public List<MachineRole> Roles { get; set; } = [];

    internal bool HasAgent => Roles.Exists(role => role != MachineRole.Dovecot);

    /// <summary>True if it runs <c>mailproxy proxy</c>, and so logs in at stores.</summary>
    internal bool RunsProxy => Is(MachineRole.Proxy) || Is(MachineRole.Operations);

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

        if (!IsPlainAddress(Address))
        {
            yield return $"{path}:Address: give the IP address at which other machines reach it, such as 192.0.2.11 or 2001:db8::11.";
        }

        if (Roles.Count == 0 || Roles.Count(role => role != MachineRole.Consul) > 1)
        {
            yield return $"{path}:Roles: give one of proxy, operations, store and dovecot, or consul, or consul with one of these.";
        }
    }

    // .NET also reads "10.1" and "010.0.0.1", as other addresses than people mean.
    private static bool IsPlainAddress(string text) =>
        IPAddress.TryParse(text, out var address) && address.ToString() == text && !text.Contains('%', StringComparison.Ordinal)
        && !IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
}

internal enum MachineRole
{
    Consul,
    Operations,
    Proxy,
    Store,
    Dovecot,
}
