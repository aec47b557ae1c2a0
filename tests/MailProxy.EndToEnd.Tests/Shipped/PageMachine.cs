using System.Diagnostics;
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
    public static async Task<string> FollowAsync(string folder, string before, IEnumerable<PageBlock> blocks)
    {
        ForeignProgram.Require("dovecot", "curl", "openssl", "ip");
        await using var machine = await Machine.StartAsync("--private-network");
        await using var dovecot = new Neighbour(Dovecot(folder, $"/proc/{machine.Init}/ns/net"));
        await dovecot.SeeAsync("starting up for");
        var steps = blocks.Select(block => block.Language == "sh" ? block.Text : $"cat > {block.File} <<'END-OF-FILE'\n{block.Text}END-OF-FILE\n");
        return await machine.RunAsync($"""
            printf '192.0.2.7 dovecot.example.org\n192.0.2.11 mail.example.org\n' >> /etc/hosts
            ln -s /mnt/mailproxy.deb mailproxy_1.0.0_amd64.deb
            {before}
            {string.Concat(steps)}
            """);
    }

    private static string Dovecot(string folder, string network) => $$"""
        set -eu
        cp -a /etc {{folder}}/etc && mount --bind {{folder}}/etc /etc
        for own in /run /var; do mount -t tmpfs tmpfs $own; done
        mkdir -p /var/lib/dovecot /var/vmail
        useradd --system --user-group vmail && chown vmail /var/vmail
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=dovecot.example.org -addext subjectAltName=DNS:dovecot.example.org \
          -addext basicConstraints=critical,CA:FALSE -keyout {{folder}}/dovecot.key -out {{folder}}/dovecot.crt 2> {{folder}}/openssl.log
        echo "alice@example.org:$(doveadm pw -s SHA512-CRYPT -p secret)" > /etc/dovecot/users
        cat > {{folder}}/dovecot.conf <<'END-OF-FILE'
        protocols = imap pop3
        listen = 192.0.2.7
        log_path = /dev/stderr
        disable_plaintext_auth = no
        mail_location = maildir:~/Maildir
        ssl_cert = <{{folder}}/dovecot.crt
        ssl_key = <{{folder}}/dovecot.key
        passdb {
          driver = passwd-file
          args = /etc/dovecot/users
        }
        userdb {
          driver = static
          args = uid=vmail gid=vmail home=/var/vmail/%u
        }
        END-OF-FILE

        ip link add eth0 type veth peer name eth1 && ip link set eth1 netns {{network}}
        ip link set eth0 up && ip addr add 192.0.2.7/24 dev eth0
        nsenter --net={{network}} sh -c 'ip link set eth1 up && ip addr add 192.0.2.11/24 dev eth1'
        dovecot -F -c {{folder}}/dovecot.conf

        """;

    private sealed class Neighbour(string script)
        : WatchedProcess(new ProcessStartInfo("unshare", ["--mount", "--pid", "--net", "--fork", "--kill-child", "bash", "-c", script]));
}
