using System.Text;
using MailProxy.Operations.Import;

namespace MailProxy.Operations.Tests.Import;

/// <summary>Reads what Dovecot 2.3.19 (Debian 12) prints about a running Director.</summary>
public sealed class DirectorReaderTests
{
    private const string Dump = """
        doveadm director add 127.0.0.2@east 100
        doveadm director add 127.0.0.3@east 50
        doveadm director add 127.0.0.4 100
        doveadm director add 127.0.0.8@west 100
        doveadm director add ::1 100
        doveadm director remove 127.0.0.9

        """;

    private const string Status = """
        mail server ip tag  vhosts state state changed       users
        127.0.0.2      east 100    up    -                   0
        127.0.0.3      east 50     up    -                   0
        127.0.0.4           100    up    -                   4
        127.0.0.8      west 100    down  2026-12-23 22:16:03 0
        ::1                 100    up    -                   0

        """;

    private const string Configuration = """
        # 2.3.19.1 (9b53102964): /etc/dovecot/dovecot.conf
        director_mail_servers = 127.0.0.2@east 127.0.0.8-127.0.0.10@west mail-1.example.org
        director_servers = 127.0.0.1
        passdb {
          args = /etc/dovecot/users
          default_fields = proxy=y nopassword=y starttls=any-cert
          driver = passwd-file
        }
        protocols = imap lmtp
        service lmtp {
          inet_listener lmtp {
            port = 1024
          }
        }
        ssl = no

        """;

    [Fact]
    public void A_range_that_ends_before_it_begins_names_no_server()
    {
        var read = DirectorReader.Read("# 2.3.19.1 (9b53102964): /etc/dovecot/dovecot.conf\ndirector_mail_servers = 10.0.0.9-10.0.0.1 10.0.0.20\n"u8);
        Assert.Equal(["10.0.0.20  1"], Told(read));
        Assert.Contains("line 2: 10.0.0.9-10.0.0.1: this range ends before it begins, so it names no server", read.Notes);
    }

    [Fact]
    public void The_dump_has_servers_with_weights_and_tags()
    {
        var read = DirectorReader.Read(Encoding.UTF8.GetBytes(Dump));
        Assert.Empty(read.Errors);
        Assert.Equal(["127.0.0.2 east 100", "127.0.0.3 east 50", "127.0.0.4  100", "127.0.0.8 west 100", "::1  100"], Told(read));
        Assert.Equal(
            [
                "line 1: the dump does not say which servers are down. Add what doveadm director status prints, or drain them",
                "line 6: 127.0.0.9 was removed while the Director ran, and is left out",
            ],
            read.Notes);
    }

    [Fact]
    public void A_dump_by_another_socket_is_the_same() =>
        Assert.Equal(
            ["10.0.0.1 a 7"],
            Told(DirectorReader.Read("doveadm director add -a /run/admin 10.0.0.1@a 7\ndoveadm director remove -a /run/admin 10.0.0.2 \n"u8)));

    [Fact]
    public void The_status_says_which_servers_are_down()
    {
        var read = DirectorReader.Read(Encoding.UTF8.GetBytes(Dump + Status));
        Assert.Empty(read.Errors);
        Assert.Equal(["127.0.0.2 east 100", "127.0.0.3 east 50", "127.0.0.4  100", "127.0.0.8 west 100 down", "::1  100"], Told(read));
        Assert.Equal(["line 6: 127.0.0.9 was removed while the Director ran, and is left out"], read.Notes);
        Assert.Equal(Told(read), Told(DirectorReader.Read(Encoding.UTF8.GetBytes(Status + Dump))));
    }

    [Fact]
    public void The_configuration_has_servers_ports_and_encryption()
    {
        var read = DirectorReader.Read(Encoding.UTF8.GetBytes(Configuration));
        Assert.Empty(read.Errors);
        Assert.Equal(["127.0.0.2 east 1", "127.0.0.8 west 1", "127.0.0.9 west 1", "127.0.0.10 west 1", "mail-1.example.org  1"], Told(read));
        Assert.Equal(
            ["imap=143", "lmtp=1024", "login=password", "tls=starttls"],
            read.Servers[0].Meta.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        Assert.Equal(
            [
                "line 2: mail-1.example.org: Dovecot takes every address of this name as a server. The dump lists them",
                "line 3: director_servers: each Director becomes a proxy. Proxies find each other by Consul",
                "lines 5, 7, 15: a setting of Dovecot itself, which is not read",
                "line 6: starttls=any-cert: the proxy checks the server's certificate. Name who signed it in Stores:Tls:Authorities",
            ],
            read.Notes);
    }

    [Fact]
    public void What_runs_counts_and_not_what_the_configuration_says()
    {
        var read = DirectorReader.Read(Encoding.UTF8.GetBytes(Configuration + Dump));
        Assert.Equal(5, read.Servers.Count);
        Assert.All(read.Servers, server => Assert.Equal("starttls", server.Meta["tls"]));
    }

    [Theory]
    [InlineData("hello")]
    [InlineData("doveadm director add")]
    [InlineData("doveadm director move 17 10.0.0.1")]
    [InlineData("}")]
    public void Other_lines_are_errors(string line) =>
        Assert.Equal(
            ["line 2: is not from doveadm director dump, doveadm director status or doveconf -n"],
            DirectorReader.Read(Encoding.UTF8.GetBytes($"# dump\n{line}\n")).Errors);

    private static IEnumerable<string> Told(DirectorFile read) =>
        read.Servers.Select(server => $"{server.Host} {server.Tag} {server.Weight}{(server.IsDown ? " down" : "")}");
}
