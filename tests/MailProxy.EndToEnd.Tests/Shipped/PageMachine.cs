using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Package;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>
/// Two machines on which the commands of a documentation page run unchanged, with the page's names, addresses and standard ports. One machine is for the proxy.
/// The other is <c>dovecot.example.org</c> (192.0.2.7). It has a self-signed certificate and one user, <c>alice@example.org</c>, with the password
/// <c>secret</c>.
/// </summary>
internal static class PageMachine
{
    /// <summary>Follows a page from top to bottom: runs its commands and writes its files. Each command must succeed. Returns the commands' output.</summary>
    /// <param name="folder">The folder for Dovecot's files.</param>
    /// <param name="before">Commands that set up the page's prerequisites.</param>
    /// <param name="dovecotSettings">What the site has added to Debian's configuration of Dovecot.</param>
    public static async Task<string> FollowAsync(
        string folder, string before, IEnumerable<PageBlock> blocks, string dovecotSettings = "")
    {
        ForeignProgram.Require("dovecot", "curl", "openssl", "ip");
        await using var machine = await Machine.StartAsync("--private-network");
        var options = await WriteDovecotAsync(folder, dovecotSettings);
        await using var dovecot = new DovecotServer(options) { Within = Namespaces.New("--net") };
        await dovecot.StartAsync();
        await ConnectAsync(machine, dovecot.Process.Id);
        var steps = blocks.Select(block => block.Commands);
        return await machine.RunAsync($"""
            printf '192.0.2.7 dovecot.example.org\n192.0.2.11 mail.example.org\n' >> /etc/hosts
            ln -s /mnt/mailproxy.deb mailproxy_1.0.0_amd64.deb
            {before}
            {string.Concat(steps)}
            """);
    }

    private static async Task<DovecotOptions> WriteDovecotAsync(string folder, string settings)
    {
        // Dovecot's unprivileged processes must be able to traverse the folder.
        File.SetUnixFileMode(folder, (UnixFileMode)0b111_001_001);
        var options = new DovecotOptions(folder, DovecotOptions.StandardPorts, DovecotTls.Offered)
        {
            Setup = DovecotSetup.Debian,
            Address = "*",
            UserFile = Path.Combine(folder, "users"),
            More = settings,
        };
        await File.WriteAllTextAsync(options.UserFile, $"alice@example.org:{{PLAIN}}secret::::{options.Mail}/alice\n");
        using var certificate = SelfSigned("dovecot.example.org");
        await DovecotServer.WriteAsync(options, certificate);
        return options;
    }

    private static X509Certificate2 SelfSigned(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(30));
    }

    private static async Task ConnectAsync(Machine machine, int dovecot)
    {
        var atProxy = $"""
            ip link add eth1 type veth peer name eth0 netns {dovecot}
            ip addr add 192.0.2.11/24 dev eth1
            ip link set eth1 up
            """;
        const string AtDovecot = "ip addr add 192.0.2.7/24 dev eth0; ip link set eth0 up";
        (await ForeignProgram.RunAsync([.. machine.Enter("--net"), "sh", "-ec", atProxy])).Expect(0);
        (await ForeignProgram.RunAsync([.. Namespaces.Enter(dovecot, dovecot, "--net"), "sh", "-ec", AtDovecot])).Expect(0);
    }
}
