namespace MailProxy.Nodes.Systemd;

/// <summary>Files that systemd has copied for this service (LoadCredential= in systemd.exec(5)). It is enough if root can read the original files.</summary>
public static class Credentials
{
    /// <summary>
    /// Returns the path of the systemd credential with this name, or null if there is none. The name comes from a setting that names a file, such as TokenFile.
    /// </summary>
    public static string? Find(string name) =>
        Environment.GetEnvironmentVariable("CREDENTIALS_DIRECTORY") is { Length: > 0 } folder && name == Path.GetFileName(name)
        && Path.Combine(folder, name) is var path && File.Exists(path) ? path : null;
}
