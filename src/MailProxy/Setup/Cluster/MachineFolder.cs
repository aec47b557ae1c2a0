using System.Text.Json.Nodes;

namespace MailProxy.Setup.Cluster;

/// <summary>The files of one machine, in memory. Their paths are those below its <c>/etc</c>.</summary>
internal sealed class MachineFolder(ClusterMachine machine, ClusterSecrets secrets, ClusterCertificates certificates)
{
    public const string Heading = "Written by mailproxy init cluster. To change it, change the cluster's file and run that command again.";

    public ClusterMachine Machine => machine;

    public ClusterSecrets Secrets => secrets;

    public SortedDictionary<string, byte[]> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>The paths of those files that list users.</summary>
    public List<string> UsersFiles { get; } = [];

    public void Add(string path, string text) => Files[path] = Encoding.UTF8.GetBytes(text.TrimEnd('\n') + "\n");

    public void Add(string path, JsonObject json, string comment = "") => Add(path, comment + CommandOutput.Json(json));

    public void AddAuthority(string folder, string authority) => Add($"{folder}/{authority}", certificates.Authority(authority));

    /// <summary>Adds <c>STEM.crt</c> and <c>STEM.key</c>.</summary>
    public void AddCertificate(string stem, string authority, params string[] names)
    {
        var (certificate, key) = certificates.Issue(authority, $"{machine.Name}.{Path.GetFileName(stem)}.pem", machine.Name, names);
        Add($"{stem}.crt", certificate);
        Add($"{stem}.key", key);
    }

    /// <summary>Returns the script that installs the files that have been added.</summary>
    public string InstallScript()
    {
        using var script = new StreamReader(typeof(MachineFolder).Assembly.GetManifestResourceStream("install-machine")!);
        return script.ReadToEnd()
            .Replace("@NAME@", machine.Name, StringComparison.Ordinal)
            .Replace("@CLUSTER@", secrets.Token("cluster.id"), StringComparison.Ordinal)
            .Replace("@ADDRESS@", machine.Address, StringComparison.Ordinal)
            .Replace("@FILES@", string.Join('\n', Files.Keys), StringComparison.Ordinal);
    }
}
