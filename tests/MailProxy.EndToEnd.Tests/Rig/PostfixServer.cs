using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>
/// A real Postfix with its own configuration, queue and log, separate from the system's. It offers STARTTLS, and accepts mail if XCLIENT says that the sender
/// has logged in. It discards all mail instead of forwarding it, so tests check its log.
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
    public static async Task<PostfixServer> StartAsync(TempDirectory folder, string name, TestAuthority authority, params string[] settings)
    {
        var home = folder.File(name);
        Open(folder.Path,
            [.. new[] { home, Path.Combine(home, "conf"), Path.Combine(home, "queue") }.Select(path => System.IO.Directory.CreateDirectory(path).FullName)]);
        using var certificate = authority.Server();
        await File.WriteAllTextAsync(
            Path.Combine(home, "conf", "tls.pem"), $"{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n");
        (await ForeignProgram.RunAsync("install", ["-d", "-o", "postfix", Path.Combine(home, "data")])).Expect(0);
        var port = HeldPort.Take();
        await File.WriteAllLinesAsync(Path.Combine(home, "conf", "main.cf"), EachOnce([.. settings, .. MainFile(home, name).Split('\n')]));
        await File.WriteAllTextAsync(Path.Combine(home, "conf", "master.cf"), Services(port));
        var server = new PostfixServer(new ProcessStartInfo(Programs.Find("postfix")!, ["-c", Path.Combine(home, "conf"), "start-fg"]), home, port);
        try
        {
            await server.ListenAsync();
            return server;
        }
        catch
        {
            await server.StopAsync();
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

    /// <summary>Stops Postfix's master process, even if it is not our child, and then the command that started it.</summary>
    public async Task StopAsync()
    {
        var file = Path.Combine(_folder, "queue", "pid", "master.pid");

        // Read the file with cat, because it is locked, and .NET does not read locked files.
        if (int.TryParse((await ForeignProgram.RunAsync("cat", [file])).Output.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var master))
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

        await DisposeAsync();
    }

    private static void Open(string parent, IEnumerable<string> folders)
    {
        // Postfix's own user must be able to traverse these folders.
        foreach (var folder in folders.Prepend(parent))
        {
            File.SetUnixFileMode(folder, (UnixFileMode)0b111_101_101);
        }
    }

    // Removes duplicate settings. Each Postfix daemon logs a warning about a duplicate, and so does the log daemon itself. The log daemon's socket holds only
    // 10 lines. If the socket is full, that daemon could wait forever to send its own warning.
    private static IEnumerable<string> EachOnce(IEnumerable<string> settings) => settings.DistinctBy(setting => setting.Split('=')[0].Trim());

    private Task ListenAsync() => Eventually.TrueAsync(
        () => Eventually.AcceptsAsync(new IPEndPoint(IPAddress.Loopback, Port)),
        () => $"Postfix does not listen: {Log}\n{Output}",
        () => Xunit.Assert.False(Log.Contains("fatal:", StringComparison.Ordinal), Log),
        within: Patience);

    private static string MainFile(string home, string name) =>
        $"""
        compatibility_level = 3.6
        queue_directory = {home}/queue
        data_directory = {home}/data
        command_directory = /usr/sbin
        daemon_directory = {Daemons}
        mail_owner = postfix
        setgid_group = postdrop
        myhostname = {name}.test
        mydestination =
        inet_interfaces = 127.0.0.1
        inet_protocols = ipv4
        mynetworks = 127.0.0.0/8
        smtpd_authorized_xclient_hosts = 127.0.0.1
        smtpd_sasl_auth_enable = yes
        smtpd_relay_restrictions = permit_sasl_authenticated, reject
        smtpd_tls_security_level = may
        smtpd_tls_chain_files = {home}/conf/tls.pem
        smtpd_tls_loglevel = 1
        maillog_file = {home}/mail.log
        maillog_file_prefixes = {Path.GetTempPath().TrimEnd('/')}
        default_transport = discard:
        relay_transport = discard:
        alias_maps =
        alias_database =
        local_recipient_maps =
        biff = no

        """;

    private static string Services(int port) =>
        $"""
        127.0.0.1:{port} inet n - n - - smtpd
        pickup unix n - n 60 1 pickup
        cleanup unix n - n - 0 cleanup
        qmgr unix n - n 300 1 qmgr
        tlsmgr unix - - n 1000? 1 tlsmgr
        rewrite unix - - n - - trivial-rewrite
        bounce unix - - n - 0 bounce
        defer unix - - n - 0 bounce
        trace unix - - n - 0 bounce
        verify unix - - n - 1 verify
        flush unix n - n 1000? 0 flush
        proxymap unix - - n - - proxymap
        smtp unix - - n - - smtp
        lmtp unix - - n - - lmtp
        error unix - - n - - error
        retry unix - - n - - error
        discard unix - - n - - discard
        anvil unix - - n - 1 anvil
        postlog unix-dgram n - n - 1 postlogd

        """;
}
