using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Package;

/// <summary>Runs mail programs against a proxy and a store that were installed from the package.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class MailProgramTests
{
    [Fact]
    public async Task Debians_mail_programs_send_and_fetch_mail()
    {
        ForeignProgram.Require("mutt", "mbsync", "fetchmail", "getmail", "offlineimap", "script");
        await using var node = await ServingMachine.StartAsync();
        var found = await node.RunAsync($$"""
            export TERM=xterm certificate=/etc/mailproxy/tls.crt user=alice@example.org
            umask 077
            mkdir -p {mbsync,getmail,offlineimap,mutt}/{cur,new,tmp}
            cat > .muttrc <<END
            set from=$user ssl_ca_certificates_file=$certificate certificate_file=$certificate
            set smtp_url=smtp://$user@localhost:{{node.Port(587)}} smtp_pass=secret
            set folder=imaps://localhost:{{node.Port(993)}} imap_user=$user imap_pass=secret spoolfile=+INBOX record=+Sent noconfirmcreate noconfirmappend
            END
            echo 'Sent by mutt.' | mutt -s Hello $user
            timeout 100 script -qec 'mutt -e "push <copy-message><kill-line>/root/mutt<enter><exit>"' /dev/null < <(sleep 100 2> /dev/null) > screen

            cat > .mbsyncrc <<END
            IMAPStore far
            Host localhost
            Port {{node.Port(993)}}
            User $user
            Pass secret
            SSLType IMAPS
            CertificateFile $certificate

            MaildirStore near
            Inbox /root/mbsync

            Channel all
            Far :far:
            Near :near:
            END
            mbsync -q all

            cat > .offlineimaprc <<END
            [general]
            accounts = alice
            [Account alice]
            localrepository = near
            remoterepository = far
            [Repository near]
            type = Maildir
            localfolders = /root/offlineimap/all
            [Repository far]
            type = IMAP
            remotehost = localhost
            remoteport = {{node.Port(993)}}
            remoteuser = $user
            remotepass = secret
            sslcacertfile = $certificate
            END
            offlineimap -o -u quiet > /dev/null

            echo "poll localhost port {{node.Port(110)}} protocol pop3 user '$user' password secret keep fetchall sslproto tls1.2+ sslcertck sslcertfile $certificate" > .fetchmailrc
            fetchmail --silent --mda 'cat > fetchmail' 2> /dev/null

            cat > getmailrc <<END
            [retriever]
            type = SimplePOP3SSLRetriever
            server = localhost
            port = {{node.Port(995)}}
            username = $user
            password = secret
            ca_certs = $certificate
            [destination]
            type = MDA_external
            path = /bin/sh
            arguments = ("-c", "cat > /root/getmail/new/1")
            allow_root_commands = true
            END
            getmail --quiet --getmaildir . --rcfile getmailrc

            grep -rl 'Sent by mutt' mutt mbsync offlineimap fetchmail getmail | sed -E 's#/(cur|new)/.*##' | sort | xargs
            """);
        Assert.EndsWith("fetchmail getmail mbsync mutt offlineimap/all/INBOX offlineimap/all/Sent", found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dialogues_of_desktop_and_telephone_programs_work()
    {
        await using var node = await ServingMachine.StartAsync();
        var files = System.IO.Directory.GetFiles(ShippedFile.Path("tests", "MailProxy.EndToEnd.Tests", "Package", "Dialogues")).Order().ToList();
        Assert.Equal(4, files.Count);
        foreach (var file in files)
        {
            // Each part of a file is one connection, and begins with a line "PORT number".
            foreach (var part in (await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken)).Split("\nPORT ")[1..])
            {
                var lines = part.Split('\n', 2);
                await using var client = await node.ConnectAsync(int.Parse(lines[0], null));
                var failure = await Record.ExceptionAsync(() => DialogueScript.PlayAsync(client.Connection, lines[1], node.Tls));
                Assert.True(failure is null, $"{Path.GetFileName(file)}, port {lines[0]}: {failure?.Message}");
            }
        }
    }
}
