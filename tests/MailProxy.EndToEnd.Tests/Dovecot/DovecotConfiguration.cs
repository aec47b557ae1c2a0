using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>
/// Makes a dovecot.conf of the manual's or Debian's lines. It changes only paths, addresses and users.
/// Any other setting must come from the test's options.
/// </summary>
internal static class DovecotConfiguration
{
    public const string PrintedProxies = "192.0.2.11 192.0.2.12";
    private const string Page = "dovecot.md";
    private const string Package = "/usr/share/dovecot";

    private static readonly (string Service, string Name, int Offset, bool IsTls)[] Listeners =
    [
        ("imap-login", "imap", 43, false), ("imap-login", "imaps", 93, true),
        ("pop3-login", "pop3", 10, false), ("pop3-login", "pop3s", 95, true),
        ("lmtp", "lmtp", 24, false), ("lmtp", "lmtps", 80, true),
        ("managesieve-login", "sieve", 41, false), ("managesieve-login", "sieves", 42, true),
    ];

    /// <summary>The owner of the mail. Dovecot refuses root, and only root can switch accounts.</summary>
    public static string MailUser => Environment.IsPrivilegedProcess ? "nobody" : Environment.UserName;

    /// <summary>The file's text.</summary>
    /// <param name="group">The group of <see cref="MailUser"/>.</param>
    public static string Format(DovecotOptions options, string group)
    {
        var start = options.Setup switch
        {
            DovecotSetup.Manual when options.Is24 => Dovecot24.Manual(options, group),
            DovecotSetup.Manual => Manual(options, group),
            DovecotSetup.Debian => Debian(options),
            _ => "!include /etc/dovecot/dovecot.conf",
        };

        // In 2.3, a section "protocol" copies the list of plugins as it is at that line. So they come first, and IMAP's last.
        var (first, settings, last) = options.Is24
            ? ("", string.Concat(options.Plugins.Select(Dovecot24.Lines)), "")
            : PluginLines(options.Plugins);
        return $"""
            {first}
            {start}
            base_dir = {options.Path("run")}
            state_dir = {options.Path("state")}
            log_path = /dev/stderr
            listen = {options.Address}
            mail_uid = {MailUser}
            mail_gid = {group}
            {(Environment.IsPrivilegedProcess ? "" : WithoutRoot(group))}
            {(options.FirstPort == DovecotOptions.StandardPorts ? "" : Ports(options))}
            {(options.TakesProxyHeader ? ProxyHeader() : "")}
            {Tls(options.Tls)}
            {settings}
            {options.More}
            {last}

            """;
    }

    /// <summary>The page's commands. They leave <c>master.password</c> in the server's folder, where they run.</summary>
    public static string ManualCommands(DovecotOptions options)
    {
        var steps = PageBlock.Read(Page, "In Dovecot")
            .Select(block => block.Commands.Replace(PrintedProxies, "127.0.0.1", StringComparison.Ordinal));
        return $$"""
            cp '{{options.Certificate}}' /etc/dovecot/tls.crt
            cp '{{options.Key}}' /etc/dovecot/tls.key

            # The packages are installed, and there is no systemd.
            apt-get() { true; }
            systemctl() { restarted=yes; }
            {{string.Concat(steps)}}
            test "$restarted" = yes
            cp /etc/dovecot/master.password .
            """;
    }

    /// <summary>The manual's lines for doveadm's ports.</summary>
    /// <param name="folder">The folder with <c>doveadm.password</c> and <c>stores-ca.pem</c>.</param>
    public static string ForMoves(string folder, int dsync, int doveadm) => PageBlock.Read(Page, "For moves")[1]
        .With("= 2425\n", $"= {dsync}\n")
        .With("= 2480\n", $"= {doveadm}\n")
        .With("/etc/dovecot", folder).Text;

    private static string Manual(DovecotOptions options, string group)
    {
        var userdb = options.UserFile is null
            ? $"driver = static\n  args = uid={MailUser} gid={group} home={options.Mail}/%u"
            : $"driver = passwd-file\n  args = {options.UserFile}";
        return PageBlock.Read(Page, "In Dovecot")[1]
            .With("/etc/dovecot/masters", options.Path("masters"))
            .With("/etc/dovecot/tls.crt", options.Certificate)
            .With("/etc/dovecot/tls.key", options.Key)
            .With(PrintedProxies, "127.0.0.1")
            .With("SOMETHING-LONG-AND-RANDOM", DovecotOptions.UserPassword)
            .With("driver = static\n  args = uid=vmail gid=vmail home=/var/vmail/%u", userdb).Text;
    }

    // The package copies these files to /etc/dovecot, where the host's owner may have changed them.
    private static string Debian(DovecotOptions options)
    {
        var parts = System.IO.Directory.GetFiles($"{Package}/conf.d", "*.conf").Order(StringComparer.Ordinal);
        var users = options.UserFile is null ? "" : File.ReadAllText($"{Package}/conf.d/auth-passwdfile.conf.ext");
        return File.ReadAllText($"{Package}/dovecot.conf")
            .Replace("!include conf.d/*.conf", string.Join('\n', parts.Select(File.ReadAllText)), StringComparison.Ordinal)
            .Replace("!include auth-system.conf.ext", users, StringComparison.Ordinal)
            .Replace("/etc/dovecot/users", options.UserFile, StringComparison.Ordinal)
            .Replace("/etc/dovecot/private/dovecot.pem", options.Certificate, StringComparison.Ordinal)
            .Replace("/etc/dovecot/private/dovecot.key", options.Key, StringComparison.Ordinal)
            .Replace("/var/mail/%u", $"{options.Mail}/%u.inbox", StringComparison.Ordinal);
    }

    private static string Ports(DovecotOptions options) => string.Join('\n', Listeners.Select(listener => $$"""
        service {{listener.Service}} {
          inet_listener {{listener.Name}} {
            port = {{options.FirstPort + listener.Offset}}
            {{(listener.IsTls ? "ssl = yes" : "")}}
          }
        }
        """));

    private static string ProxyHeader()
    {
        var block = PageBlock.Containing(Page, "haproxy_trusted_networks").With(PrintedProxies, "127.0.0.1");
        return string.Concat(Listeners.Select(listener => block
            .With("service imap-login", $"service {listener.Service}")
            .With("inet_listener imap", $"inet_listener {listener.Name}").Text));
    }

    private static string Tls(DovecotTls tls) => tls switch
    {
        DovecotTls.None => "ssl = no\ndisable_plaintext_auth = no",
        DovecotTls.Offered => "ssl = yes",
        _ => "ssl = required",
    };

    private static (string First, string Settings, string Last) PluginLines(IReadOnlyList<DovecotPlugin> plugins)
    {
        var forImap = plugins.Where(plugin => plugin.HasImapPart);
        return (
            string.Concat(plugins.Select(plugin => $"mail_plugins = $mail_plugins {plugin.Name}\n")),
            string.Concat(plugins.Select(plugin => $"plugin {{\n{plugin.Setting}\n}}\n")),
            string.Concat(forImap.Select(
                plugin => $"protocol imap {{\n  mail_plugins = $mail_plugins imap_{plugin.Name}\n}}\n")));
    }

    private static string WithoutRoot(string group)
    {
        string[] chrooted = ["imap-login", "pop3-login", "managesieve-login", "anvil"];
        return $"""
            default_internal_user = {MailUser}
            default_internal_group = {group}
            default_login_user = {MailUser}
            mail_privileged_group =
            first_valid_uid = 1
            {string.Join('\n', chrooted.Select(service => $"service {service} {{\n  chroot =\n}}"))}
            """;
    }
}
