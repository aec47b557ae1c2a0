using System.Globalization;
using System.Net;
using MailKit;
using MailKit.Net.Imap;
using MailKit.Net.Pop3;
using MailKit.Net.Smtp;
using MailKit.Security;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>Checks that the shipped configuration files and the documentation work together.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ShippedTogetherTests(ShippedCluster cluster) : IClassFixture<ShippedCluster>
{
    private const string Alice = "alice@example.org";

    [Theory]
    [InlineData("imap", 143, 51)]
    [InlineData("imaps", 993, 52)]
    [InlineData("pop3", 110, 53)]
    [InlineData("pop3s", 995, 54)]
    [InlineData("submission", 587, 55)]
    [InlineData("submissions", 465, 56)]
    public async Task A_login_through_the_balancer_is_logged_with_the_clients_address(string listener, int port, int client)
    {
        Require();
        var address = IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"127.0.0.{client}"));
        using (MailService service = listener[0] switch { 'i' => new ImapClient(), 'p' => new Pop3Client(), _ => new SmtpClient() })
        {
            service.LocalEndPoint = new IPEndPoint(address, 0);
            MailClients.Trust(service, cluster.Authority);
            await service.ConnectAsync("localhost", cluster.Port(port), listener[^1] == 's' ? SecureSocketOptions.SslOnConnect : SecureSocketOptions.StartTls);
            await service.AuthenticateAsync(Alice, "secret");
            await service.DisconnectAsync(quit: true);
        }

        await SeeAsync($"\"Client\":\"{address}:", $"\"Protocol\":\"{listener}\"");
    }

    [Fact]
    public async Task Mail_and_filters_come_through_the_balancer()
    {
        Require("swaks", "sieve-connect");
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(
            folder.File("a.sieve"),
            """
            require ["envelope", "fileinto", "mailbox", "subaddress"];
            if allof (header :contains "subject" "shipped", envelope :detail "to" "shop") { fileinto :create "Filtered"; }

            """.ReplaceLineEndings("\r\n"));
        foreach (var action in new[] { "--upload", "--activate" })
        {
            (await ForeignProgram.RunAsync(
                "sieve-connect",
                [
                    "--nosrv", "--server", "localhost", "--port", cluster.Port(4190).ToString(CultureInfo.InvariantCulture), "--user", "carol@example.org",
                    "--authmech", "PLAIN", "--passwordfd", "0",
                    "--tlscafile", cluster.Authority, "--noclearauth", action, "--remotesieve", "a",
                    .. action == "--upload" ? new[] { "--localsieve", folder.File("a.sieve") } : [],
                ],
                "secret\n")).Expect(0);
        }

        await SeeAsync("\"Protocol\":\"sieve\"", "\"User\":\"carol@example.org\"");
        (await SendAsync("carol+shop@example.org", "127.0.0.61")).Expect(0);
        await SeeAsync("\"Client\":\"127.0.0.61:", "\"Protocol\":\"mx\"");
        using var reader = await MailClients.ImapAsync(cluster, "carol@example.org");
        var filtered = await reader.GetFolderAsync("Filtered");
        await filtered.OpenAsync(FolderAccess.ReadOnly);
        Assert.Equal(1, filtered.Count);
    }

    [Fact]
    public async Task A_user_with_an_apostrophe_and_one_with_a_plus_have_mailboxes_of_their_own()
    {
        Require("swaks");
        (await SendAsync("o'brien@example.org")).Expect(0);
        (await SendAsync("bob+shop@example.org")).Expect(0);
        (await SendAsync("bob+else@example.org")).Expect(0);
        (await SendAsync("bob+else@example.org")).Expect(0);
        Assert.Single(await MailClients.ReadInboxAsync(cluster, "o'brien@example.org"));
        Assert.Single(await MailClients.ReadInboxAsync(cluster, "bob+shop@example.org"));
        Assert.Equal(2, (await MailClients.ReadInboxAsync(cluster, "bob@example.org")).Count);
    }

    [Fact]
    public async Task With_the_acl_plugin_a_user_has_the_rights_of_the_owner()
    {
        Require();
        using var client = await MailClients.ImapAsync(cluster, Alice);
        Assert.True(client.Capabilities.HasFlag(ImapCapabilities.Acl));
        Assert.Equal(FolderAccess.ReadWrite, await client.Inbox.OpenAsync(FolderAccess.ReadWrite));
        var folder = (await client.GetFolder(client.PersonalNamespaces[0]).CreateAsync("Team", isMessageFolder: true))!;
        await folder.SetAccessRightsAsync("bob@example.org", new AccessRights("lr"));
        Assert.Contains(await folder.GetAccessControlListAsync(), entry => entry.Name == "bob@example.org");
    }

    [Fact]
    public async Task A_user_may_have_more_connections_than_dovecot_allows_by_itself()
    {
        Require();
        var clients = new List<ImapClient>();
        for (var number = 0; number < 12; number++)
        {
            clients.Add(await MailClients.ImapAsync(cluster, Alice));
        }

        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task Connections_that_bypass_the_balancer_are_served_too()
    {
        Require();
        using var client =
            new ImapClient
            {
                LocalEndPoint = new IPEndPoint(IPAddress.Parse("127.0.0.62"), 0),
                ServerCertificateValidationCallback = (_, presented, _, _) => presented is not null
            };
        var proxy = cluster.PastTheBalancer(993);
        await client.ConnectAsync(proxy.Address.ToString(), proxy.Port, SecureSocketOptions.SslOnConnect);
        await client.AuthenticateAsync(Alice, "secret");
        await client.DisconnectAsync(quit: true);
        await SeeAsync("\"Client\":\"127.0.0.62:", "\"Protocol\":\"imaps\"");
    }

    [Fact]
    public async Task The_balancer_finds_both_proxies_well_and_its_checks_leave_no_warning()
    {
        Require();
        using var http = new HttpClient();
        var statistics = new Uri(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.Port(7083)}/;csv"));

        // HAProxy spreads its first checks over time. Until a server's first check, its state is "UP 1/2".
        await cluster.Balancer!.SeeAsync("imap/proxy-3 is DOWN");
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        List<string> lines = [];
        await Eventually.TrueAsync(
            async () =>
            {
                lines = [.. (await http.GetStringAsync(statistics, patience.Token)).Split('\n')
                    .Where(line => line.Contains(",proxy-1,", StringComparison.Ordinal) || line.Contains(",proxy-2,", StringComparison.Ordinal))];
                return !lines.Exists(line => line.Contains(",UP 1/2,", StringComparison.Ordinal));
            },
            everyMilliseconds: 100);

        Assert.Equal(18, lines.Count);
        Assert.All(lines, line => Assert.Contains(",UP,", line, StringComparison.Ordinal));
        Assert.Equal(0, cluster.Balancer.CountOf("proxy-1 is DOWN") + cluster.Balancer.CountOf("proxy-2 is DOWN"));

        // Ignore the warning about the limit of open files, which depends on this machine.
        Assert.DoesNotContain(
            cluster.Proxies.SelectMany(proxy => proxy.Output.Split('\n')),
            line => line.Contains("\"@l\":", StringComparison.Ordinal) && !line.Contains("LimitNOFILE", StringComparison.Ordinal));
    }

    private void Require(params string[] programs)
    {
        ForeignProgram.Require(["dovecot", "haproxy", .. programs]);
        Assert.SkipWhen(cluster.Dovecot is null, "the page makes users and writes below /etc: that takes root, and mounts of one's own");
    }

    // Either proxy may have logged the line.
    private async Task SeeAsync(string text, string also) =>
        Assert.Contains(also, await await Task.WhenAny(cluster.Proxies.Select(proxy => proxy.SeeAsync(text))), StringComparison.Ordinal);

    private Task<ProgramResult> SendAsync(string user, string from = "127.0.0.1") => ForeignProgram.RunAsync(
        "swaks",
        [
            "--server", "localhost", "--port", cluster.Port(25).ToString(CultureInfo.InvariantCulture), "--local-interface", from, "--from", "me@example.net",
            "--to", user,
            "--header", "Subject: shipped " + Guid.NewGuid().ToString("N"),
        ]);
}
