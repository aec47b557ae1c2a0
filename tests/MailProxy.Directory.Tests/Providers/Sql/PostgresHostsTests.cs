using System.Net;
using System.Net.Sockets;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

/// <summary>Tests which server is used if the connection string lists several.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PostgresHostsTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>
{
    [Fact]
    public async Task Only_one_login_waits_for_a_first_server_that_does_not_answer()
    {
        var reader = fixture.Server.Reader;

        // The kernel accepts connections on this port, but nothing answers.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var time = new FakeTimeProvider();
        var options =
            new SqlDirectoryOptions
            {
                ConnectionString = reader.Replace(
                "Host=127.0.0.1", $"Host=127.0.0.1:{((IPEndPoint)silent.LocalEndpoint).Port},127.0.0.1", StringComparison.Ordinal)
            };
        await using var directory = SqlUserDirectory.PostgreSql(options, NullLogger<SqlUserDirectory>.Instance, time);
        var starting = directory.StartAsync(CancellationToken.None).AsTask();

        // Each of the two servers gets half of the timeout. The clock stops after the first half, so the second server cannot time out.
        time.Advance(options.Timeout / 2);
        await starting.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Null(directory.Unreadiness);
        Assert.Contains("no answer", directory.Notice, StringComparison.Ordinal);

        // The fake clock is stopped, so a login that waited for the first server would hang.
        for (var login = 0; login < 4; login++)
        {
            Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        }
    }

    [Theory]
    [InlineData("any", true)]
    [InlineData("primary", true)]
    [InlineData("read-write", true)]
    [InlineData("prefer-standby", true)]
    [InlineData("prefer-primary", true)]
    [InlineData("standby", false)]
    [InlineData("read-only", false)]
    public async Task A_single_server_is_used_only_with_the_wanted_role(string target, bool isAsked)
    {
        await using var directory = SqlRig.PostgreSql($"{fixture.Server.Reader};Target Session Attributes={target}");
        await directory.StartAsync(CancellationToken.None);

        var result = await directory.LogInAsync("alice@example.org", "secret");

        Assert.Equal(isAsked ? AuthenticationOutcome.Authenticated : AuthenticationOutcome.TemporarilyUnavailable, result.Outcome);
        Assert.Equal(isAsked, directory.Unreadiness is null);
        Assert.True(isAsked || result.Detail.Contains("is not what Target Session Attributes asks for", StringComparison.Ordinal), result.Detail);
    }

    [Fact]
    public async Task The_servers_text_for_a_refused_connection_is_not_repeated()
    {
        // By mistake, the user name contains the password.
        var wrong = fixture.Server.Reader.Replace("Username=mailproxy", "Username=mailproxy Password xyzzy", StringComparison.Ordinal);
        await using var directory = SqlRig.PostgreSql(wrong);
        await directory.StartAsync(CancellationToken.None);

        var said = (await directory.LogInAsync("alice@example.org", "secret")).Detail + directory.Unreadiness;

        Assert.Contains("SQLSTATE 28", said, StringComparison.Ordinal);
        Assert.DoesNotContain("xyzzy", said, StringComparison.Ordinal);
    }
}
