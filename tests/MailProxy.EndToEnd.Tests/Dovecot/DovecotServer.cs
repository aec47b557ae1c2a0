using System.Security.Cryptography.X509Certificates;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>One store: a Dovecot that can be killed and restarted without losing its mail.</summary>
internal sealed class DovecotServer(DovecotOptions options) : IAsyncDisposable
{
    // If root starts Dovecot, its processes switch to other users, who must be able to traverse the folder.
    private const UnixFileMode Passable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute
        | UnixFileMode.OtherExecute;
    private const UnixFileMode Open = Passable | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    public DovecotOptions Options => options;

    /// <summary>The current process.</summary>
    public DovecotProcess Process { get; private set; } = null!;

    /// <summary>Writes Dovecot's files and starts it.</summary>
    public async Task InstallAsync(TestAuthority authority)
    {
        await WriteAsync(options, authority);
        await StartAsync();
    }

    /// <summary>Writes Dovecot's files.</summary>
    public static async Task WriteAsync(DovecotOptions options, TestAuthority authority)
    {
        System.IO.Directory.CreateDirectory(options.Folder, Passable);
        System.IO.Directory.CreateDirectory(options.Mail);
        File.SetUnixFileMode(options.Mail, Open);
        using var certificate = authority.Server();
        await File.WriteAllTextAsync(options.Certificate, certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(options.Key, certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(options.Path("masters"), $"{DovecotOptions.MasterUser}:{{PLAIN}}{DovecotOptions.MasterPassword}\n");
        var group = (await ForeignProgram.RunAsync("id", ["-gn"])).Expect(0).Output.Trim();
        await File.WriteAllTextAsync(options.File, DovecotConfiguration.Format(options, Environment.UserName, group));
    }

    /// <summary>Starts or restarts Dovecot.</summary>
    public async Task StartAsync() => Process = await DovecotProcess.StartAsync(options);

    public ValueTask DisposeAsync() => Process is null ? ValueTask.CompletedTask : Process.DisposeAsync();
}
