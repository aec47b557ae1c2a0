using System.Text;
using MailProxy.Operations.Import;

namespace MailProxy.Operations.Tests.Import;

/// <summary>
/// A Dovecot proxy finds each user's server in extra fields. Tests the import of these fields from a passwd-file and from the columns of a query.
/// </summary>
public sealed class ProxyFieldsTests
{
    private static readonly ImportOptions Usual = new("example.org", null);

    [Fact]
    public void The_host_of_a_passwd_file_is_the_users_home()
    {
        var file = PasswdFileReader.Read("""
            alice@example.org:{PLAIN}a::::::proxy=y host=Mail1.example.org port=143 starttls=y nologin
            bob@example.org:{PLAIN}b::::::proxy_maybe host=10.0.0.7 destuser=bob@example.org nodelay=y
            carl@example.org:{PLAIN}c::::::proxy=y director_tag=east
            dora@example.org:{PLAIN}d::::::nologin
            """u8, Usual);
        Assert.Empty(file.Errors);

        // If the user has a host, nologin does not disable the user. It only means that the user does not log in at the proxy itself.
        Assert.Equal(
            [("mail1.example.org", false), ("10.0.0.7", false), ("east", false), (null, true)], file.Users.Select(user => (user.Home, user.IsDisabled)));
        Assert.Equal(
            ["10.0.0.7 imap=143 lmtp=24 login=password pop3=110 sieve=4190 tls=none", "mail1.example.org imap=143 login=password tls=starttls"], Told(file));
        Assert.Equal(
            ["line 2: proxy_maybe: the proxy connects to this server even if that is the proxy's own machine. Dovecot needs another port there"], file.Notes);
        Assert.Empty(file.Ignored);
    }

    [Theory]
    [InlineData("destuser=al", "destuser: the server knows the user by another name")]
    [InlineData("master=proxy", "master: the proxies log in as one account")]
    [InlineData("pass=secret", "pass: the password for the server is not imported")]
    [InlineData("ssl=any-cert", "ssl=any-cert: the proxy checks the server's certificate")]
    [InlineData("port=2143", "port 2143 of a: the file does not say of which protocol")]
    [InlineData("source_ip=10.0.0.1", "source_ip: the system chooses")]
    [InlineData("proxy_timeout=5", "proxy_timeout: Limits:StoreConnect")]
    [InlineData("forward_x=secret", "forward_x: fields for the server are not handed on")]
    public void What_has_no_counterpart_is_told_with_its_lines(string field, string told)
    {
        var file = PasswdFileReader.Read(
            Encoding.UTF8.GetBytes($"a@example.org:{{PLAIN}}a::::::proxy=y host=a {field}\n\nb@example.org:{{PLAIN}}a::::::proxy=y host=a {field}\n"), Usual);
        Assert.StartsWith($"lines 1, 3: {told}", Assert.Single(file.Notes), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", file.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_store_has_one_port_for_all_its_users() =>
        Assert.Equal(
            ["line 2: imap=1143 of a: a store has one value for all its users, and 143 came first"],
            PasswdFileReader.Read("a@x.org:{PLAIN}a::::::host=a port=143\nb@x.org:{PLAIN}a::::::host=a port=1143\n"u8, Usual)
                .Notes.Where(note => !note.Contains("does not say", StringComparison.Ordinal)));

    // The output formats of mysql -B and psql --csv.
    [Theory]
    [InlineData("user\tpassword\thost\tproxy\tport\tpass\nalice@example.org\t{PLAIN}a\tmail1\tY\t143\tNULL\nbob@example.org\t{PLAIN}b\tNULL\tNULL\tNULL\tNULL\n")]
    [InlineData("user,password,host,proxy,port,destuser\nalice@example.org,{PLAIN}a,mail1,Y,143,\nbob@example.org,{PLAIN}b,,,,\n")]
    public void The_result_of_a_password_query_has_the_same_fields(string table)
    {
        var file = CsvUsersReader.Read(Encoding.UTF8.GetBytes(table), Usual);
        Assert.Empty(file.Errors);
        Assert.Equal([("alice@example.org", "mail1"), ("bob@example.org", null)], file.Users.Select(user => (user.Name, user.Home)));
        Assert.Equal(["mail1 imap=143 login=password tls=none"], Told(file));
        Assert.Empty(file.Notes);
        Assert.Empty(file.Ignored);
    }

    [Fact]
    public void In_any_other_table_a_host_is_something_else()
    {
        var file = CsvUsersReader.Read("user,password,host\nalice,{PLAIN}a,pc-17\n"u8, Usual);
        Assert.Null(Assert.Single(file.Users).Home);
        Assert.Equal(["host"], file.Ignored.Keys);
    }

    [Theory]
    [InlineData("user,password,host,proxy,nopassword\nalice@example.org,NULL,mail1,Y,Y\nbob@example.org,NULL,NULL,NULL,NULL\n", true)]
    [InlineData("alice@example.org:::::::proxy=y host=mail1 nopassword=y\nbob@example.org:\n", false)]
    public void Where_the_server_checks_passwords_only_the_homes_are_imported(string text, bool isTable)
    {
        var octets = Encoding.UTF8.GetBytes(text);
        var strict = isTable ? CsvUsersReader.Read(octets, Usual) : PasswdFileReader.Read(octets, Usual);
        Assert.Contains("has no password, because the user's server checks it. --homes imports only the stores", strict.Errors[0], StringComparison.Ordinal);
        var homes = Usual with { IsHomesOnly = true };
        var file = isTable ? CsvUsersReader.Read(octets, homes) : PasswdFileReader.Read(octets, homes);
        Assert.Empty(file.Errors);
        Assert.Equal(("alice@example.org", "mail1"), (Assert.Single(file.Users).Name, file.Users[0].Home));
        Assert.EndsWith("names no server, so the user's store is not changed", Assert.Single(file.Notes), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Told(ImportedFile file) => file.Servers.Select(
        server => $"{server.Host} {string.Join(' ', server.Meta.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal))}");
}
