using System.Security.Cryptography;

namespace MailProxy.Setup.Cluster;

/// <summary>The folder <c>secrets/</c>, which stays with the operator. A secret is made once, and machines get copies.</summary>
internal sealed class ClusterSecrets(OutputFolder output, IReadOnlyList<string> replaced)
{
    public const string Folder = "secrets";
    public const string GossipKey = "consul-gossip.key";
    public const string ManagementToken = "consul-management.token";

    /// <summary>Only a folder whose cluster has no separate rights has this secret.</summary>
    public const string SharedAdminToken = "admin.token";

    private readonly Dictionary<string, string> _made = [];

    /// <summary>True to end the shared rights.</summary>
    public bool SeparatesRights { get; init; }

    /// <summary>False while the proxies have the rights of the operations nodes.</summary>
    public bool HasSeparateRights => SeparatesRights || !output.Known.Contains($"{Folder}/{SharedAdminToken}");

    /// <summary>True if a secret was asked for that is not on the disk.</summary>
    public bool HasNew => _made.Count > 0;

    public string PathOf(string name) => output.PathOf($"{Folder}/{name}");

    public string Password(string name) => Keep(name, () => RandomNumberGenerator.GetHexString(48, lowercase: true));

    /// <summary>Consul takes a UUID as a token's secret. So a machine has its token before Consul runs.</summary>
    public string Token(string name) => Keep(name, () => new Guid(RandomNumberGenerator.GetBytes(16)).ToString());

    /// <exception cref="IOException">The secret was made once, and is gone.</exception>
    public string Keep(string name, Func<string> make)
    {
        if (Find(name) is { } known)
        {
            return known;
        }

        if (output.Known.Contains($"{Folder}/{name}") && !replaced.Contains(name))
        {
            throw new IOException(
                $"{PathOf(name)} is missing or empty, but machines may use it. Put it back from your backup. "
                + $"If it is lost, add --new-secret {name} (docs/cluster.md). Nothing was written.");
        }

        return Put(name, make());
    }

    /// <summary>Returns null if there is no such secret, or if it is to be made anew.</summary>
    public string? Find(string name)
    {
        if (_made.TryGetValue(name, out var made))
        {
            return made;
        }

        var text = !replaced.Contains(name) && File.Exists(PathOf(name)) ? File.ReadAllText(PathOf(name)).Trim() : "";
        return text.Length > 0 ? text : null;
    }

    public string Put(string name, string text) => _made[name] = text.Trim();

    /// <summary>Writes the new secrets. One that the operator replaces is kept beside them.</summary>
    /// <exception cref="IOException">A secret cannot be replaced.</exception>
    public void Save(DateTimeOffset now)
    {
        if (replaced.FirstOrDefault(name => !_made.ContainsKey(name)) is { } unknown)
        {
            throw new IOException($"--new-secret: the cluster uses no file '{PrintableText.Of(unknown)}' in {PathOf("")}.");
        }

        if (replaced.FirstOrDefault(name => name is GossipKey or ManagementToken) is { } own)
        {
            throw new IOException(
                $"--new-secret: Consul keeps its own copy of {own}, and consul.json on its servers has it too. "
                + $"Take it from there, or change it with Consul's commands, and write it into {PathOf(own)}.");
        }

        foreach (var (name, text) in _made)
        {
            if (replaced.Contains(name) && output.Read($"{Folder}/{name}") is { } old)
            {
                output.Replace($"{Folder}/{name}.until-{now.ToUnixTimeMilliseconds()}", old);
            }

            output.Replace($"{Folder}/{name}", Encoding.UTF8.GetBytes(text + "\n"));
        }

        if (SeparatesRights)
        {
            output.Retire($"{Folder}/{SharedAdminToken}", $"{Folder}/{SharedAdminToken}.until-{now.ToUnixTimeMilliseconds()}");
        }
    }
}

/// <param name="IsForAll">True to renew each certificate, however long it lasts.</param>
/// <param name="Secrets">The names of the secrets that are made anew.</param>
internal sealed record Renewal(DateTimeOffset Now, bool IsForAll, IReadOnlyList<string> Secrets, bool SeparatesRights = false);
