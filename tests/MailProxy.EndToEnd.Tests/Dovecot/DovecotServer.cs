using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>A real Dovecot, never the system's service. It can be killed and restarted without losing its mail.</summary>
internal sealed class DovecotServer(DovecotOptions options) : IAsyncDisposable
{
    // If root starts Dovecot, its processes switch to other users, who must be able to traverse the folder.
    private const UnixFileMode Passable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;
    private const UnixFileMode Open = Passable | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    public DovecotOptions Options => options;

    /// <summary>A prefix for Dovecot's command line, such as one of <see cref="Namespaces"/>.</summary>
    public string[] Within { get; init; } = [];

    /// <summary>The current process.</summary>
    public WatchedProcess Process { get; private set; } = null!;

    /// <summary>Writes Dovecot's files and starts it.</summary>
    public async Task InstallAsync(TestAuthority authority)
    {
        await WriteAsync(options, authority);
        await StartAsync();
    }

    /// <summary>Writes Dovecot's files.</summary>
    public static async Task WriteAsync(DovecotOptions options, TestAuthority authority)
    {
        using var certificate = authority.Server();
        await WriteAsync(options, certificate);
    }

    /// <summary>Writes Dovecot's files, with this certificate and its ECDSA key.</summary>
    public static async Task WriteAsync(DovecotOptions options, X509Certificate2 certificate)
    {
        System.IO.Directory.CreateDirectory(options.Folder, Passable);
        System.IO.Directory.CreateDirectory(options.Mail);
        File.SetUnixFileMode(options.Mail, Open);
        await File.WriteAllTextAsync(options.Certificate, certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(options.Key, certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(options.Path("masters"), $"{DovecotOptions.MasterUser}:{{PLAIN}}{DovecotOptions.MasterPassword}\n");
        var group = (await ForeignProgram.RunAsync("id", ["-gn", DovecotConfiguration.MailUser])).Expect(0).Output.Trim();
        await File.WriteAllTextAsync(options.File, DovecotConfiguration.Format(options, group));
    }

    /// <summary>Starts or restarts Dovecot, and waits until its ports are open.</summary>
    public async Task StartAsync()
    {
        var system = options.Setup == DovecotSetup.ManualWithCommands
            ? Namespaces.NewSystem(options.Folder, DovecotConfiguration.ManualCommands(options))
            : [];
        var dovecot = options.Is24 ? Dovecot24.Command(Path.GetDirectoryName(options.Folder)!) : [Programs.Find("dovecot")!];
        string[] command = [.. Within, .. system, .. dovecot, "-F", "-c", options.File];
        Process = new WatchedProcess(new ProcessStartInfo(command[0], command[1..]));
        await Process.SeeAsync("starting up for");
    }

    public ValueTask DisposeAsync() => Process is null ? ValueTask.CompletedTask : Process.DisposeAsync();
}
