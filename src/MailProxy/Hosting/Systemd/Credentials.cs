namespace MailProxy.Hosting.Systemd;

/// <summary>Files that systemd has copied for this service (LoadCredential= in systemd.exec(5)). Only root needs the right to read the originals.</summary>
internal static class Credentials
{
    /// <summary>Returns the path of the credential whose name a setting has, or null if there is none.</summary>
    public static string? Find(string name) =>
        Environment.GetEnvironmentVariable("CREDENTIALS_DIRECTORY") is { Length: > 0 } folder && name == Path.GetFileName(name)
        && Path.Combine(folder, name) is var path && File.Exists(path) ? path : null;
}
