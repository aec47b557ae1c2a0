using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>Dovecot 2.4, from the Debian 13 that tests/install makes.</summary>
internal static class Dovecot24
{
    private const string Page = "dovecot-2.4.md";
    private const string Program = "/usr/sbin/dovecot";

    public static bool CanRun => Debian13.CanRun(Program);

    /// <summary>The command that runs Dovecot in that system. It sees the folder at the same path as the test does.</summary>
    public static string[] Command(string folder) => [.. Debian13.Within(folder), Program];

    /// <summary>The manual's dovecot.conf, with the test's paths, addresses and users.</summary>
    public static string Manual(DovecotOptions options, string group) => PageBlock.Read(Page, "In Dovecot")[1]
        .With("/etc/dovecot/masters", options.Path("masters"))
        .With("/etc/dovecot/tls.crt", options.Certificate)
        .With("/etc/dovecot/tls.key", options.Key)
        .With(DovecotConfiguration.PrintedProxies, "127.0.0.1")
        .With("SOMETHING-LONG-AND-RANDOM", DovecotOptions.UserPassword)
        .With("uid = vmail", $"uid = {DovecotConfiguration.MailUser}")
        .With("gid = vmail", $"gid = {group}")
        .With("/var/vmail", options.Mail).Text;

    /// <inheritdoc cref="DovecotConfiguration.ForMoves"/>
    public static string ForMoves(string folder, int dsync, int doveadm) => PageBlock.Read(Page, "For moves")[0]
        .With("= 2425\n", $"= {dsync}\n")
        .With("= 2480\n", $"= {doveadm}\n")
        .With("user = vmail", $"user = {DovecotConfiguration.MailUser}")
        .With("/etc/dovecot", folder).Text;

    public static string Lines(DovecotPlugin plugin)
    {
        var forImap = plugin.HasImapPart ? $"protocol imap {{\n{Load($"imap_{plugin.Name}")}}}\n" : "";
        return $"{Load(plugin.Name24)}{forImap}{plugin.Setting24}\n";
    }

    private static string Load(string name) => $"mail_plugins {{\n  {name} = yes\n}}\n";
}
