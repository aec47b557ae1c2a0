using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>
/// A real Postfix with Debian's settings, and with its own files, queue and log, separate from the system's.
/// It discards mail for the Internet, so tests check its log.
/// </summary>
internal sealed class PostfixServer : WatchedProcess
{
    private const string Daemons = "/usr/lib/postfix/sbin";

    // Log lines can be late, because the daemon that writes them must be scheduled first.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly string _folder;

    private PostfixServer(ProcessStartInfo start, string folder, int port)
        : base(start) => (_folder, Port) = (folder, port);

    /// <summary>The SMTP port on 127.0.0.1.</summary>
    public int Port { get; }

    /// <summary>Everything that it logged so far.</summary>
    public string Log => File.Exists(LogFile) ? File.ReadAllText(LogFile) : "";

    private string LogFile => Path.Combine(_folder, "mail.log");

    /// <summary>Skips the test if Postfix is missing or cannot run. It needs root, because its master process switches users.</summary>
    public static void Require()
    {
        ForeignProgram.Require("postfix");
        Assert.SkipUnless(System.IO.Directory.Exists(Daemons), "the daemons of postfix are not where Debian puts them");
        Assert.SkipUnless(Environment.UserName == "root", "postfix needs root to be started");
    }

    /// <summary>Starts Postfix, and waits until it listens.</summary>
    public static async Task<PostfixServer> StartAsync(TempDirectory folder, string name, TestAuthority authority, PostfixOptions options)
    {
        var home = folder.File(name);
        Open(folder.Path,
            [.. new[] { home, Path.Combine(home, "conf"), Path.Combine(home, "queue"), Path.Combine(home, "queue", "etc") }
                .Select(path => System.IO.Directory.CreateDirectory(path).FullName)]);
        using var certificate = authority.Server();
        await File.WriteAllTextAsync(
            Path.Combine(home, "conf", "tls.pem"), $"{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n");
        (await ForeignProgram.RunAsync("install", ["-d", "-o", "postfix", Path.Combine(home, "data")])).Expect(0);
        (await ForeignProgram.RunAsync("install", ["-d", "-o", "nobody", Path.Combine(home, "mail")])).Expect(0);
        var port = HeldPort.Take();
        await WriteAsync($"{home}/conf/main.cf", PostfixConfiguration.MainFile(home, name, options));
        await WriteAsync($"{home}/conf/master.cf", PostfixConfiguration.MasterFile(port, options));

        // Debian's service copies the host's files into the chroot. With these, no lookup waits for the host's DNS server.
        await WriteAsync($"{home}/queue/etc/hosts", "127.0.0.1 localhost\n");
        await WriteAsync($"{home}/queue/etc/resolv.conf", "nameserver 127.0.0.1\n");
        var server = new PostfixServer(new ProcessStartInfo(Programs.Find("postfix")!, ["-c", Path.Combine(home, "conf"), "start-fg"]), home, port);
        try
        {
            await server.ListenAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits for a log line that contains all these texts.</summary>
    public async Task<string> SeeInLogAsync(params string[] texts)
    {
        string? Find() => Log.Split('\n').FirstOrDefault(line => texts.All(text => line.Contains(text, StringComparison.Ordinal)));
        await Eventually.TrueAsync(
            () => Find() is not null, () => $"Postfix did not log '{string.Join("' and '", texts)}':\n{Log}\n{Output}",
            everyMilliseconds: 50, within: Patience);
        return Find()!;
    }

    /// <summary>Returns the messages in one of <see cref="PostfixOptions.Mailboxes"/>, which must have had mail.</summary>
    public IReadOnlyList<string> MailOf(string user) =>
        [.. System.IO.Directory.GetFiles(Path.Combine(_folder, "mail", user, "new")).Select(File.ReadAllText)];

    /// <summary>Stops Postfix's master process, even if it is not our child, and then the command that started it.</summary>
    public override async ValueTask DisposeAsync()
    {
        var file = Path.Combine(_folder, "queue", "pid", "master.pid");

        // Read the file with cat, because it is locked, and .NET does not read locked files.
        if (int.TryParse((await ForeignProgram.RunAsync("cat", [file])).Output.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var master)
            && await WorksInQueueAsync(master))
        {
            await ForeignProgram.RunAsync("kill", ["-TERM", master.ToString(CultureInfo.InvariantCulture)]);
            try
            {
                using var process = Process.GetProcessById(master);
                await process.WaitForExitAsync().WaitAsync(Patience);
            }
            catch (ArgumentException)
            {
                // The master process has already exited.
            }
        }

        await base.DisposeAsync();
    }

    private static void Open(string parent, IEnumerable<string> folders)
    {
        // Postfix's own user must be able to traverse these folders.
        foreach (var folder in folders.Prepend(parent))
        {
            File.SetUnixFileMode(folder, (UnixFileMode)0b111_101_101);
        }
    }

    private static async Task WriteAsync(string file, string text)
    {
        await File.WriteAllTextAsync(file, text);

        // Postfix waits until a configuration file is more than a second old, since somebody may still be writing it.
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddMinutes(-1));
    }

    // The pid file outlives a master that has crashed, and another process may have that number by now.
    private async Task<bool> WorksInQueueAsync(int process) =>
        (await ForeignProgram.RunAsync("test", [$"/proc/{process}/cwd", "-ef", Path.Combine(_folder, "queue")])).ExitCode == 0;

    private Task ListenAsync() => Eventually.TrueAsync(
        () => Eventually.AcceptsAsync(new IPEndPoint(IPAddress.Loopback, Port)),
        () => $"Postfix does not listen: {Log}\n{Output}",
        () => Xunit.Assert.False(Log.Contains("fatal:", StringComparison.Ordinal), Log),
        within: Patience);
}
