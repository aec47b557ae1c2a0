using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>
/// A Cyrus that is configured with the files of docs/stores.md. It has a private /etc, /run and mail folders. It has no IMAP, because Debian's imapd cannot be
/// installed together with Dovecot's.
/// </summary>
internal sealed partial class PageCyrus : WatchedProcess
{
    private PageCyrus(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>A program from Debian's package cyrus-common.</summary>
    public const string Program = "/usr/lib/cyrus/bin/lmtpd";

    /// <summary>A program from Debian's package cyrus-caldav.</summary>
    public const string WebProgram = "/usr/lib/cyrus/bin/httpd";

    /// <summary>Starts Cyrus with the web service of docs/http.md, and without TLS.</summary>
    /// <param name="web">Ports of the web service.</param>
    /// <param name="user">The only user who can log in.</param>
    public static Task<PageCyrus> StartWebAsync(string folder, int lmtp, int[] web, string user, string password)
    {
        var blocks = PageBlock.Read("http.md", "Cyrus").ToDictionary(block => block.File!, block => block.Text);
        var services = web.Select((port, number) => blocks["/etc/cyrus.conf"]
            .Replace("http ", $"http{number} ", StringComparison.Ordinal)
            .Replace("listen=\"8080\"", string.Create(CultureInfo.InvariantCulture, $"listen=\"127.0.0.1:{port}\""), StringComparison.Ordinal));
        return StartAsync(folder, lmtp, HeldPort.Take(), $$"""
            sed -i '/^tls_/d; /^sasl_/d' /etc/imapd.conf
            cat >> /etc/imapd.conf <<'END-OF-FILE'
            {{blocks["/etc/imapd.conf"]}}
            sasl_mech_list: PLAIN
            sasl_pwcheck_method: auxprop
            sasl_auxprop_plugin: sasldb
            END-OF-FILE
            cat > {{folder}}/services <<'END-OF-FILE'
            {{string.Concat(services)}}
            END-OF-FILE
            sed -i -e '/SERVICES {/r {{folder}}/services' -e 's/"lmtpd"/"lmtpd -a"/' /etc/cyrus.conf
            echo '{{password}}' | saslpasswd2 -p -c -u '{{user.Split('@')[1]}}' '{{user.Split('@')[0]}}'
            chown cyrus /etc/sasldb2

            """);
    }

    /// <summary>Starts Cyrus, and waits until it listens.</summary>
    /// <param name="folder">The folder with <c>tls.crt</c>, <c>tls.key</c> and <c>proxies-ca.pem</c>.</param>
    /// <param name="lmtp">Its port for LMTP.</param>
    /// <param name="sieve">Its port for ManageSieve.</param>
    /// <param name="more">Additional shell commands to run before Cyrus starts.</param>
    public static async Task<PageCyrus> StartAsync(string folder, int lmtp, int sieve, string more = "")
    {
        var files = PageBlock.Read("stores.md", "Cyrus").Select(block => Map(block.Commands, lmtp, sieve));
        var system = Namespaces.NewSystem(folder, $$"""
            ln -s /run /var/run
            mkdir -m 1777 -p /var/tmp
            mkdir -p /var/lib/cyrus/{db,user,quota,proc,log,msg} /var/spool/{cyrus/mail,sieve} /run/cyrus/{proc,lock,socket}
            mkdir /etc/ssl/cyrus
            for file in tls.crt tls.key proxies-ca.pem; do [ ! -e {{folder}}/$file ] || cp {{folder}}/$file /etc/ssl/cyrus; done
            chown -R cyrus:mail /var/lib/cyrus /var/spool/cyrus /var/spool/sieve /run/cyrus /etc/ssl/cyrus
            {{string.Concat(files)}}
            {{more}}
            """);
        var process = new PageCyrus(new ProcessStartInfo(system[0], [.. system[1..], "/usr/lib/cyrus/bin/master", "-D"]));
        await process.ListensAsync(lmtp);
        return process;
    }

    private static string Map(string text, int lmtp, int sieve) => ImapService().Replace(text, "")
        .Replace("listen=\"24\"", string.Create(CultureInfo.InvariantCulture, $"listen=\"127.0.0.1:{lmtp}\""), StringComparison.Ordinal)
        .Replace("listen=\"4190\"", string.Create(CultureInfo.InvariantCulture, $"listen=\"127.0.0.1:{sieve}\""), StringComparison.Ordinal);

    [GeneratedRegex(" +imap +cmd=.*\n")]
    private static partial Regex ImapService();
}
