using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Clients;

/// <summary>Logins by GSSAPI, with MIT's KDC, and with curl and GNU SASL as clients.</summary>
[Collection(nameof(ClientsCollection))]
[Trait(Tier.Name, Tier.Servers)]
public sealed class KerberosTests(DevClusterFixture cluster) : IDisposable
{
    private readonly TempDirectory _folder = new();

    private string Environment =>
        $"cd {_folder.Path}; export PATH=$PATH:/usr/sbin KRB5_CONFIG=$PWD/krb5.conf KRB5_KDC_PROFILE=$PWD/krb5.conf KRB5CCNAME=FILE:$PWD/tickets";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_ticket_opens_its_own_mailbox_by_every_protocol_and_nothing_else()
    {
        ForeignProgram.Require("krb5kdc", "kadmin.local", "kinit", "curl", "gsasl");
        var (user, other, pop3, submission) = (cluster.TakeUser().Split('@')[0], cluster.TakeUser(), HeldPort.Take(), HeldPort.Take());
        await using var kdc = await StartKdcAsync(user, $"{user}/admin", "stranger");
        await using var proxy = await SecondProxy.StartWithinAsync(
            ["env", $"KRB5RCACHEDIR={System.IO.Directory.CreateDirectory(_folder.File("replays")).FullName}"],
            cluster, _folder, "kerberos", "Authentication:Mechanisms:0=GSSAPI", "Authentication:Kerberos:KeytabFile=mail.keytab",
            "Authentication:Kerberos:Realms:0=AD.EXAMPLE.ORG=example.org", "Limits:FailureDelay=0s",
            "Listeners:1:Protocol=pop3", $"Listeners:1:Port={pop3}", "Listeners:2:Protocol=submission", $"Listeners:2:Port={submission}");
        var curl = $"curl -sS --ssl-reqd --cacert {cluster.Authority} --login-options AUTH=GSSAPI --user :";
        var imap = $"{curl} imap://localhost:{proxy.Port}/";
        var gsasl = $"gsasl --imap --no-starttls --mechanism GSSAPI --hostname localhost --connect 127.0.0.1:{proxy.Port} < /dev/null";

        var fetched = await RunAsync($"""
            echo secret | kinit {user}
            {imap}
            printf 'Subject: By ticket\r\n\r\nHello\r\n' | {curl} smtp://localhost:{submission} --mail-from {user}@example.org --mail-rcpt {user}@example.org -T -
            {curl} pop3://localhost:{pop3}/1
            {gsasl} --authorization-id {user}
            """);
        Assert.Matches("(?s)INBOX.*Subject: By ticket", fetched.Expect(0).Output);

        (await RunAsync($"{imap} --sasl-authzid {other}")).Expect(67);
        (await RunAsync($"echo secret | kinit {user}/admin; {imap}")).Expect(67);
        await proxy.Process.SeeAsync("is no person of a realm");
        (await RunAsync($"echo secret | kinit stranger; {imap}")).Expect(67);

        // The service gets a new key in the KDC. The proxy does not know that key until its keytab is written again.
        (await RunAsync($"kadmin.local cpw -randkey imap/localhost; echo secret | kinit {user}; {imap}")).Expect(67);
        await proxy.Process.SeeAsync("the Kerberos ticket is refused: Request ticket server imap/localhost@AD.EXAMPLE.ORG kvno 3 not found in keytab");
        (await RunAsync($"kadmin.local ktadd -k mail.keytab -norandkey imap/localhost; {imap}")).Expect(0);

        // The proxy's own faults are temporary failures.
        Assert.Contains("NO [UNAVAILABLE]", (await RunAsync($"mv mail.keytab away; {imap} -v 2>&1 || mv away mail.keytab")).Output, StringComparison.Ordinal);
        await proxy.Process.SeeAsync("Check Authentication:Kerberos:KeytabFile");
        Assert.Contains("NO [UNAVAILABLE]", (await RunAsync($"rm -r replays; {imap} -v 2>&1 || mkdir replays")).Output, StringComparison.Ordinal);
        await proxy.Process.SeeAsync("must be able to write its replay cache");
        (await RunAsync(imap)).Expect(0);

        await using var client = await proxy.ConnectAsync();
        foreach (var nonsense in new[] { "=", "AAAA", "TlRMTVNTUAABAAAAB4IIogAAAAAAAAAAAAAAAAAAAAAGAbEdAAAADw==" })
        {
            await client.SendLineAsync($"a AUTHENTICATE GSSAPI {nonsense}");
            Assert.Matches(@"^a (NO(?! \[UNAVAILABLE)|BAD) ", await client.ReadLineAsync());
        }
    }

    private Task<ProgramResult> RunAsync(string commands) => ForeignProgram.RunAsync("bash", ["-ec", $"{Environment}\n{commands}"]);

    private async Task<Kdc> StartKdcAsync(params string[] people)
    {
        var port = HeldPort.Take();
        await File.WriteAllTextAsync(_folder.File("krb5.conf"), $$"""
            [libdefaults]
            default_realm = AD.EXAMPLE.ORG
            dns_canonicalize_hostname = false
            qualify_shortname = ""
            udp_preference_limit = 1
            [realms]
            AD.EXAMPLE.ORG = {
              kdc = 127.0.0.1:{{port}}
              kdc_listen = ""
              kdc_tcp_listen = 127.0.0.1:{{port}}
              database_name = {{_folder.File("principals")}}
              key_stash_file = {{_folder.File("stash")}}
            }
            [logging]
            kdc = STDERR
            """);
        (await RunAsync($"""
            kdb5_util create -s -P secret
            for person in {string.Join(' ', people)}; do kadmin.local addprinc -pw secret $person; done
            for service in imap pop smtp; do kadmin.local addprinc -randkey $service/localhost; kadmin.local ktadd -k mail.keytab $service/localhost; done
            """)).Expect(0);
        var kdc = new Kdc($"{Environment}; exec krb5kdc -n");
        await kdc.SeeAsync("commencing operation");
        return kdc;
    }

    private sealed class Kdc(string commands) : WatchedProcess(new ProcessStartInfo("bash", ["-c", commands]));
}
