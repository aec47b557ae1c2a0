using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Configuration;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.Nodes.Configuration;
using MailProxy.Setup.Cluster;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Setup;

/// <summary>What <c>mailproxy init cluster</c> writes for the file of docs/cluster.md.</summary>
public sealed class InitClusterTests : IDisposable
{
    private static readonly string Example = PageBlock.Read("cluster.md", "Describe the cluster")[0].Text;

    private readonly TempDirectory _folder = new();

    public InitClusterTests() => File.WriteAllText(
        _folder.File("users.json"), """{ "domains": ["example.org"], "users": [{ "name": "a@example.org", "password": "{PLAIN}secret" }] }""");

    [Fact]
    public void Each_machine_gets_only_the_secrets_of_its_role()
    {
        Run(Example);
        var files = Files();
        foreach (var (path, text) in files.Where(file => file.Key.StartsWith("secrets/", StringComparison.Ordinal)))
        {
            // The second line of a private key has its secret part.
            var secret = text.Split("-----BEGIN PRIVATE KEY-----\n") is [_, var key] ? key.Split('\n')[1] : text.Trim();
            var holders = files.Where(file => file.Key != path && file.Value.Contains(secret, StringComparison.Ordinal));
            var expected = Path.GetFileName(path) switch
            {
                "old.master.password" => "control-1 proxy-1 proxy-2",
                "consul-gossip.key" => "control-1 proxy-1 proxy-2 store-1",
                "cluster.id" => "control-1 old proxy-1 proxy-2 store-1",
                "consul-management.token" => "control-1",
                "doveadm.password" => "control-1 old",
                var name => name.Split('.') is [var machine, _, _] ? machine : "",
            };
            Assert.Equal($"{path}: {expected}", $"{path}: {string.Join(' ', holders.Select(file => file.Key.Split('/')[0]).Distinct())}");
        }

        Assert.Contains("secrets/clients-ca.pem", files.Keys);
        if (!OperatingSystem.IsWindows())
        {
            foreach (var name in files.Keys.Append("").Append("proxy-1"))
            {
                Assert.Equal(UnixFileMode.None, File.GetUnixFileMode(PathOf(name)) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead));
            }
        }
    }

    [Fact]
    public void A_new_proxy_changes_nothing_but_the_lines_of_the_dovecot()
    {
        Run(Example);
        var before = Files();

        Run(Changed("\"Machines\": [", """ "Machines": [ { "Name": "proxy-3", "Address": "192.0.2.13", "Roles": ["proxy"] }, """));

        Assert.Equal(["old/dovecot/mailproxy/2.3.conf", "old/dovecot/mailproxy/2.4.conf", "old/dovecot/mailproxy/masters"], ChangedSince(before));
        Assert.EndsWith(":allow_real_nets=192.0.2.13,192.0.2.15,192.0.2.11,192.0.2.12,192.0.2.7\n", Files()["old/dovecot/mailproxy/masters"]);
    }

    [Fact]
    public void A_folder_with_a_shared_token_keeps_its_rights_until_they_are_separated()
    {
        System.IO.Directory.CreateDirectory(PathOf("secrets"));
        File.WriteAllText(PathOf("secrets/admin.token"), "the-token-of-all-the-nodes\n");
        File.WriteAllText(PathOf(".written.json"), """{ "secrets/admin.token": "0" }""");
        Assert.Contains("add --separate-rights", Run(Example), StringComparison.Ordinal);
        Assert.Equal("the-token-of-all-the-nodes\n", Files()["proxy-1/mailproxy/admin.token"]);
        Assert.Equal(2, RightsReview.FindNotes(ProxyOf("proxy-1")).Count());
        Assert.DoesNotContain(Files().Values, text => Regex.IsMatch(text, "TrustedOperators|allow_real_nets|\"Addresses\""));

        Run(Example, separatesRights: true);
        var separated = Files();

        Assert.DoesNotContain("--separate-rights", Run(Example), StringComparison.Ordinal);
        Assert.Empty(ChangedSince(separated));
        Assert.StartsWith("secrets/admin.token.until-", Assert.Single(separated, file => file.Value.StartsWith("the-token", StringComparison.Ordinal)).Key);
        Assert.Empty(RightsReview.FindNotes(ProxyOf("proxy-1")));
    }

    [Theory, InlineData("proxy", true), InlineData("dovecot", true), InlineData("operations", false)]
    public void A_consul_server_that_serves_mail_gets_a_warning(string role, bool isWarned)
    {
        var report = Run(Changed("""[ "store" ]""", $"""[ "{role}", "consul" ]"""));

        Assert.Equal(isWarned, report.Contains("store-1 has Consul's management token", StringComparison.Ordinal));
    }

    [Theory, InlineData("2001:db8::"), InlineData("2001:0DB8::"), InlineData("2001:db8:0:0:0:0:0:00")]
    public void IPv6_is_taken_in_any_spelling(string prefix)
    {
        Run(Changed("192.0.2.", prefix));

        Assert.Equal(("[2001:db8::11]:8081", "::"), (ProxyOf("proxy-1").Http.Admin, ProxyOf("proxy-1").Listeners[0].Address));
        Assert.Contains("address=2001:db8::7 ", Files()["old/install"], StringComparison.Ordinal);
        using var certificate = X509Certificate2.CreateFromPem(Files()["old/dovecot/mailproxy/dovecot.crt"]);
        Assert.Contains("[2001:db8::7]", Transport.Tls.CertificateNames.DnsNamesOf(certificate));
    }

    [Fact]
    public void A_dovecot_of_the_other_family_needs_the_other_addresses_of_the_nodes()
    {
        var file = Changed("192.0.2.7", "2001:db8::7").Replace("\"192.0.2.11\",", "\"192.0.2.11\", \"OtherAddresses\": [\"2001:DB8::11\"],", StringComparison.Ordinal);

        Assert.Contains("old will not know the connections of control-1, proxy-2.", Run(file), StringComparison.Ordinal);
        Assert.Contains(",2001:db8::11,", Files()["old/dovecot/mailproxy/masters"], StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_original_of_the_users_file_may_be_changed()
    {
        Run(Example);

        InstalledCopy.RequireOriginal(_folder.File("users.json"));
        var refusal = Assert.Throws<IOException>(() => InstalledCopy.RequireOriginal(PathOf("control-1/mailproxy/users.json")));

        Assert.Contains("with --users users.json", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(360, false), InlineData(370, true), InlineData(1000, true)]
    public void Certificates_are_renewed_in_their_last_year_and_after_their_end(int days, bool isRenewed)
    {
        Run(Example, daysAgo: days);
        var before = Files();

        Run(Example);

        var certificates = before.Keys.Where(name => Regex.IsMatch(name, @"^(?!secrets/).*\.(crt|key)$")).ToList();
        Assert.Equal(isRenewed ? certificates : [], ChangedSince(before).Where(name => !name.StartsWith("secrets/", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_new_address_gets_a_new_certificate_and_a_lost_role_takes_its_secrets_along()
    {
        Run(Changed("""[ "store" ]""", """[ "operations", "consul" ]"""));

        Run(Changed("192.0.2.21", "192.0.2.22"));

        using var certificate = X509Certificate2.CreateFromPem(Files()["store-1/mailproxy-consul/consul.crt"]);
        Assert.True(certificate.MatchesHostname("192.0.2.22"));
        Assert.True(certificate.NotBefore < DateTime.Now.AddHours(-12), "a machine with a slow clock would refuse it");
        Assert.False(certificate.MatchesHostname("server.dc1.consul"));
        Assert.DoesNotContain("store-1/mailproxy/operator.token", Files().Keys);
    }

    [Fact]
    public void A_file_that_the_operator_changed_is_kept_and_named()
    {
        Run(Example, daysAgo: 400);
        File.WriteAllText(PathOf("store-1/mailproxy/store.crt"), "mine");
        var key = Files()["store-1/mailproxy/store.key"];

        Assert.Contains("mailproxy/store.crt was changed by hand", Run(Example), StringComparison.Ordinal);
        Assert.Equal(("mine", key), (Files()["store-1/mailproxy/store.crt"], Files()["store-1/mailproxy/store.key"]));
    }

    [Theory]
    [InlineData("secrets/clients-ca.pem"), InlineData("secrets/consul-gossip.key"), InlineData("secrets/proxy-1.proxy.token")]
    [InlineData("secrets/old.master.password"), InlineData(".written.json")]
    public void A_lost_secret_is_not_made_anew_unasked(string name)
    {
        Run(Example);
        File.Delete(PathOf(name));
        var before = Files();

        Assert.Contains(name, Assert.Throws<IOException>(() => Run(Example)).Message, StringComparison.Ordinal);
        Assert.Equal(before, Files());
    }

    [Theory, InlineData("b@"), InlineData("alias@"), InlineData("group@"), InlineData("example.net")]
    public void A_users_file_that_lacks_earlier_names_is_taken_only_on_demand(string name)
    {
        const string Users = """
            { "domains": ["example.org", "example.net"], "aliases": { "group@example.org": ["c@example.org"] }, "users": [
              { "name": "b@example.org", "password": "{PLAIN}secret", "aliases": ["alias@example.org"] },
              { "name": "c@example.org", "password": "{PLAIN}secret" } ] }
            """;
        File.WriteAllText(_folder.File("users.json"), Users, Encoding.UTF8);
        Run(Example);
        File.WriteAllText(_folder.File("users.json"), Users.Replace(name, $"other-{name}", StringComparison.Ordinal));

        Assert.Contains($"such as {name}", Assert.Throws<IOException>(() => Run(Example)).Message, StringComparison.Ordinal);
        Assert.Equal(Users, Files()["control-1/mailproxy/users.json"]);
        Assert.Contains("changed: users.json", Run(Example, mayDropUsers: true), StringComparison.Ordinal);
    }

    [Fact]
    public void A_replaced_authority_signs_its_certificates_again_and_the_old_one_is_kept()
    {
        Run(Example);
        var before = Files();

        Run(Example, newSecrets: "clients-ca.pem");

        Assert.Contains("proxy-2/mailproxy/proxy-client.crt", ChangedSince(before));
        Assert.All(ChangedSince(before), name => Assert.Contains("client", name, StringComparison.Ordinal));
        Assert.Contains(before["secrets/clients-ca.pem"], Files().Values);
    }

    [Fact]
    public void Own_settings_and_their_files_reach_only_the_nodes_that_use_them()
    {
        File.WriteAllText(_folder.File("relay.password"), "a secret");
        const string Own = """
            "proxy": {
              "relay": { "smarthost": "relay.example.org:587", "user": "us", "passwordfile": "relay.password" },
              "Stores": { "Access": [ { "Store": "cyrus", "CertificateName": "imap.example.org" }, { "store": "old", "Addresses": ["a", "b"] } ] },
              "Tls": { "Certificate": "/nowhere/tls.crt", "Key": "/nowhere/tls.key" } // only the machines have them
            },
            "HostName"
            """;

        Run(Changed("\"HostName\"", Own));

        Assert.Equal(("us", true), (ProxyOf("proxy-2").Relay.User, ProxyOf("proxy-2").Relay.OfferSmtpUtf8));
        Assert.Equal(
            ["old a,b Master", "store-1 192.0.2.21 External", "cyrus  "],
            ProxyOf("control-1").Stores.Access.Select(access => $"{access.Store} {string.Join(',', access.Addresses)} {access.Login}"));
        Assert.Equal(["proxy-1", "proxy-2"], Files().Where(file => file.Value == "a secret").Select(file => file.Key.Split('/')[0]));
    }

    [Theory]
    [InlineData("\"proxy-2\"", "\"proxy-1\"", "line 6, Machines:2: an earlier machine")]
    [InlineData("\"proxy-2\"", "\"../x\"", "Machines:2:Name")]
    [InlineData("\"proxy-2\"", "\"secrets\"", "Machines:2:Name")]
    [InlineData("192.0.2.12", "192.0.2.012", "Machines:2:Address")]
    [InlineData("192.0.2.12", "[2001:db8::12]:25", "Machines:2:Address")]
    [InlineData("192.0.2.12", "fe80::12", "Machines:2:Address")]
    [InlineData("192.0.2.12", "2001:db8::12", "the Consul agents of control-1 and proxy-2")]
    [InlineData("192.0.2.12", "proxy.example.org", "Machines:2:Address")]
    [InlineData("[ \"store\" ]", "[ \"store\", \"proxy\" ]", "Machines:3:Roles")]
    [InlineData("[ \"store\" ]", "[ \"stor\" ]", "Machines:3:Roles:0")]
    [InlineData("\"consul\", ", "", "needs the role consul")]
    [InlineData("\"HostName\"", "\"Hostnam\"", "Did you mean HostName?")]
    [InlineData("\"HostName\"", """ "Store": { "Node": { "Name": "a" } }, "HostName" """, "Store:Node")]
    [InlineData("\"HostName\"", """ "Proxy": { "Limits": { "Hops": 0 } }, "HostName" """, "Limits:Hops")]
    [InlineData("\"HostName\"", """ "Proxy": { "Relay": { "Smarthost": "a:b@c.example" } }, "HostName" """, "Relay:Smarthost: '(hidden)'")]
    [InlineData("\"HostName\"", """ "Proxy": { "Tls": { "Certificate": "gone.pem" } }, "HostName" """, "there is no file")]
    [InlineData("\"HostName\"", """ "Proxy": { "Tls": { "Certificate": "a'$(b)" } }, "HostName" """, "name a file beside")]
    public void A_wrong_file_is_refused_before_anything_is_written(string right, string wrong, string error)
    {
        Assert.Contains(error, Assert.Throws<InvalidConfigurationException>(() => Run(Changed(right, wrong))).Message, StringComparison.Ordinal);
        Assert.Empty(Files());
    }

    [Theory, InlineData("utf-8"), InlineData("utf-16")]
    public void A_file_from_windows_is_read(string encoding)
    {
        File.WriteAllText(_folder.File("cluster.json"), Example.ReplaceLineEndings("\r\n"), Encoding.GetEncoding(encoding));

        Assert.Equal(5, ClusterFile.Read(_folder.File("cluster.json")).Machines.Count);
    }

    [Fact]
    public void A_damaged_file_is_read_or_refused()
    {
        var (random, refused) = (new Random(1), 0);
        string[] pieces = ["", "\"", "null", "[]", "{}", ",", "7", "\"\"", "ü", "//"];
        var words = Regex.Matches(Example, """ "[^"]*" | \[[^\[\]]*\] | \{[^{}]*\} """, RegexOptions.IgnorePatternWhitespace)
            .Concat(Regex.Matches(Example, "\"[^\"]*\"")).ToList();
        for (var round = 0; round < 300; round++)
        {
            var word = words[random.Next(words.Count)];
            var text = Example.Remove(word.Index, word.Length).Insert(word.Index, pieces[random.Next(pieces.Length)]);
            File.WriteAllText(_folder.File("cluster.json"), text);
            var error = Record.Exception(() => ClusterFile.Read(_folder.File("cluster.json")));
            Assert.True(error is null or InvalidConfigurationException, $"{error}\n{text}");
            refused += error is null ? 0 : 1;
        }

        Assert.InRange(refused, 200, 299);
    }

    [Theory, InlineData("proxy", "A proxy"), InlineData("store", "A reference store"), InlineData("operator", "An operator")]
    public void The_policies_are_those_of_the_manual(string purpose, string heading)
    {
        var documented = GuardedConsul.Policy(heading).Split('\n').Select(line => Regex.Replace(line.Split('#')[0].Trim(), " +", " "));

        Assert.Equal(
            documented.Where(line => line.Length > 0).Order(StringComparer.Ordinal),
            ConsulFiles.Policies[purpose].Rules.Select(rule => rule.ToString()).Order(StringComparer.Ordinal));
    }

    public void Dispose() => _folder.Dispose();

    private static string Changed(string text, string other) => Example.Replace(text, other, StringComparison.Ordinal);

    private string PathOf(string name) => _folder.File("cluster", name);

    private ProxyConfig ProxyOf(string machine) =>
        ConfigurationLoader.LoadWithoutValidation<ProxyConfig>(PathOf($"{machine}/mailproxy/proxy.json"), []);

    private SortedDictionary<string, string> Files() => new(
        System.IO.Directory.CreateDirectory(PathOf("")).EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true })
            .ToDictionary(file => Path.GetRelativePath(PathOf(""), file.FullName), file => File.ReadAllText(file.FullName)),
        StringComparer.Ordinal);

    private List<string> ChangedSince(SortedDictionary<string, string> before) => [.. before.Except(Files()).Select(file => file.Key)];

    private string Run(string text, int daysAgo = 0, bool mayDropUsers = false, bool separatesRights = false, params string[] newSecrets)
    {
        File.WriteAllText(_folder.File("cluster.json"), text);
        using var report = new StringWriter();
        var renewal = new Renewal(DateTimeOffset.UtcNow.AddDays(-daysAgo), false, newSecrets, separatesRights);
        ClusterSetup.Run(ClusterFile.Read(_folder.File("cluster.json")), renewal, mayDropUsers, report);
        return report.ToString();
    }
}
