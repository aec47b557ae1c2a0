using MailProxy.Nodes.Systemd;

namespace MailProxy.Hosting.Systemd;

/// <summary>The settings of a systemd service that decide which files it can read (systemd.exec(5)), from its unit file and its drop-ins.</summary>
internal sealed class ServiceUnit
{
    /// <summary>The folders with units. A file in an earlier folder hides a file of the same name in a later one (systemd.unit(5)).</summary>
    public static readonly string[] Folders =
        ["/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];

    private readonly List<(string Key, string Value)> _settings = [];

    /// <param name="name">The unit's name, such as <c>mailproxy-proxy.service</c>.</param>
    public ServiceUnit(string name, IReadOnlyList<string> folders)
    {
        var dropIns = folders.Select(folder => Path.Combine(folder, name + ".d")).Where(System.IO.Directory.Exists)
            .SelectMany(folder => System.IO.Directory.GetFiles(folder, "*.conf")).DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal);
        foreach (var file in folders.Select(folder => Path.Combine(folder, name)).Where(File.Exists).Take(1).Concat(dropIns))
        {
            _settings.AddRange(File.ReadAllText(file).Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
                .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries)).Where(parts => parts.Length == 2).Select(parts => (parts[0], parts[1])));
        }
    }

    /// <summary>Null if the unit is not installed, or names no user.</summary>
    public string? User => ValuesOf("User").LastOrDefault();

    public bool IsInstalled => _settings.Count > 0;

    /// <summary>Null for the user's own group.</summary>
    public string? Group => ValuesOf("Group").LastOrDefault();

    public IEnumerable<string> SupplementaryGroups => ValuesOf("SupplementaryGroups").SelectMany(Words);

    /// <summary>The files that systemd copies for the service. The name of each is the one that <see cref="Credentials"/> finds.</summary>
    public IEnumerable<(string Name, string File)> CredentialFiles => ValuesOf("LoadCredential").Select(value => value.Split(':', 2))
        .Select(parts => (Name: parts[0], File: Path.Combine("/etc/credstore", parts[^1])))
        .Where(entry => entry.Name == Path.GetFileName(entry.Name) && File.Exists(entry.File));

    /// <summary>Returns true if the service's command line names this file.</summary>
    public bool StartsWith(string file) => ValuesOf("ExecStart").SelectMany(Words).Any(word => word == file || word == $"--config={file}");

    private static string[] Words(string value) => value.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    // An empty value removes all earlier ones.
    private IEnumerable<string> ValuesOf(string key) =>
        _settings.Where(setting => setting.Key == key).Select(setting => setting.Value).Reverse().TakeWhile(value => value.Length > 0).Reverse();
}
