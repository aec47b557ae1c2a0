using System.Text.RegularExpressions;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>
/// Makes main.cf and master.cf of the files in Debian's package. It changes only paths, addresses and users.
/// Any other setting must come from the test's options.
/// </summary>
internal static partial class PostfixConfiguration
{
    private const string Package = "/usr/share/postfix";

    // The package's postinst adds these for an "Internet Site", besides names and addresses.
    private const string Postinst = """
        smtpd_relay_restrictions = permit_mynetworks permit_sasl_authenticated defer_unauth_destination
        mailbox_size_limit = 0
        recipient_delimiter = +
        """;

    public static string MainFile(string home, string name, PostfixOptions options)
    {
        string[] parts =
        [
            File.ReadAllText($"{Package}/main.cf.debian"), File.ReadAllText($"{Package}/main.cf.tls"), Postinst,
            PathsAndAddresses(home, name), .. SiteSettings(home, options), .. options.Settings,
        ];

        // Only the last line for each setting is kept. Each Postfix daemon logs a warning about a duplicate, and so does
        // the log daemon. Its socket holds only 10 lines, so it could wait forever to send its own warning.
        return string.Concat(
            from line in parts.SelectMany(part => part.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            where !line.StartsWith('#')
            group line by line.Split('=')[0].Trim() into setting
            select setting.Last() + "\n");
    }

    public static string MasterFile(int port, PostfixOptions options)
    {
        var text = SmtpPort().Replace(File.ReadAllText($"{Package}/master.cf.dist"), $"127.0.0.1:{port}");
        return options.IsChrooted ? text : ChrootColumn().Replace(text, "n");
    }

    // The transport "discard" stands for the Internet.
    private static string PathsAndAddresses(string home, string name) => $$"""
        queue_directory = {{home}}/queue
        data_directory = {{home}}/data
        mail_spool_directory = {{home}}/mail
        forward_path = {{home}}/mail/$user.forward
        maillog_file = {{home}}/mail.log
        maillog_file_prefixes = {{home}}
        smtpd_tls_cert_file = {{home}}/conf/tls.pem
        smtpd_tls_key_file = {{home}}/conf/tls.pem
        alias_maps = inline:{ postmaster=root }
        alias_database =
        myhostname = {{name}}.test
        mydestination = $myhostname, localhost
        mynetworks = 127.0.0.0/8
        inet_interfaces = 127.0.0.1
        inet_protocols = ipv4
        default_transport = discard:
        relay_transport = discard:
        """;

    private static IEnumerable<string> SiteSettings(string home, PostfixOptions options)
    {
        if (options.Mailboxes.Count > 0)
        {
            // 65534 is Debian's nobody. A slash at the end means a Maildir.
            yield return $"""
                virtual_mailbox_domains = {string.Join(' ', options.Mailboxes.Select(user => user.Split('@')[1]).Distinct())}
                virtual_mailbox_maps = {Table(options.Mailboxes.Select(user => (user, $"{user}/")))}
                virtual_mailbox_base = {home}/mail
                virtual_uid_maps = static:65534
                virtual_gid_maps = static:65534
                """;
        }

        if (options.Aliases.Count > 0)
        {
            yield return $"virtual_alias_maps = {Table(options.Aliases)}";
        }

        if (options.SenderChecks.Count > 0)
        {
            var access = $"check_sender_access {Table(options.SenderChecks)}";
            yield return $"smtpd_sender_restrictions = reject_non_fqdn_sender, {access}, reject_unknown_sender_domain";
        }
    }

    private static string Table(IEnumerable<(string Key, string Value)> rows) =>
        $"inline:{{ {string.Join(", ", rows.Select(row => $"{{ {row.Key} = {row.Value} }}"))} }}";

    [GeneratedRegex(@"^smtp(?=\s+inet)", RegexOptions.Multiline)]
    private static partial Regex SmtpPort();

    [GeneratedRegex(@"(?<=^(?:\S+ +){4})y(?= )", RegexOptions.Multiline)]
    private static partial Regex ChrootColumn();
}
