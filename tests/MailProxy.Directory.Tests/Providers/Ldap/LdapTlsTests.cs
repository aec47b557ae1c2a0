using MailProxy.Directory.Providers.Ldap;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>Certificates and their names are verified. A failure is reported as temporary, with advice on how to fix it.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class LdapTlsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Logins_work_over_tls(bool isImplicit)
    {
        await using var server = await StartedAsync();
        foreach (var mode in new[] { LdapMode.Bind, LdapMode.Hash })
        {
            await using var directory = await Directories.StartAsync(Options(server, isImplicit, server.AuthoritiesFile, mode));
            Assert.Null(directory.Unreadiness);
            Assert.Equal(AuthenticationOutcome.Authenticated, (await directory.LoginAsync("alice", "secret")).Outcome);
            Assert.Equal(AuthenticationOutcome.WrongPassword, (await directory.LoginAsync("alice", "wrong")).Outcome);
        }
    }

    // The host is an address, because a test cannot rely on any name in DNS.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_dot_at_the_end_of_the_host_is_not_looked_for_in_the_certificate(bool isImplicit)
    {
        await using var server = await StartedAsync();
        var options = Options(server, isImplicit, server.AuthoritiesFile);
        options.Servers = [options.Servers[0].Replace("127.0.0.1", "127.0.0.1.", StringComparison.Ordinal)];
        await using var directory = await Directories.StartAsync(options);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await directory.LoginAsync("alice", "secret")).Outcome);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_certificate_of_another_authority_is_refused(bool isImplicit)
    {
        using var folder = new TempDirectory();
        await System.IO.File.WriteAllTextAsync(
            folder.File("other.pem"), new TestAuthority().Authorities[0].ExportCertificatePem(), TestContext.Current.CancellationToken);
        await using var server = await StartedAsync();

        await RefusedAsync(Options(server, isImplicit, folder.File("other.pem")), "its certificate must be for '127.0.0.1' and of a CA in");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_authorities_the_systems_list_is_used(bool isImplicit)
    {
        await using var server = await StartedAsync();
        await RefusedAsync(Options(server, isImplicit, ""), "of a CA in the system's list");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_certificate_for_another_host_is_refused(bool isImplicit)
    {
        await using var server = await StartedAsync("ldap.example.org");
        await RefusedAsync(Options(server, isImplicit, server.AuthoritiesFile), "its certificate must be for '127.0.0.1'");
    }

    [Fact]
    public async Task StartTls_is_required_if_configured()
    {
        await using var server = SlapdServer.Create(Ldif.Example);
        await server.StartAsync();
        var options = Directories.Options(server);
        options.StartTls = true;
        await RefusedAsync(options, "StartTLS failed");
    }

    [Fact]
    public async Task Two_directories_can_trust_different_authorities()
    {
        await using var one = await StartedAsync();
        await using var two = await StartedAsync();
        await using var first = await Directories.StartAsync(Options(one, isImplicit: true, one.AuthoritiesFile));
        await using var second = await Directories.StartAsync(Options(two, isImplicit: true, two.AuthoritiesFile));
        await using var wrong = await Directories.StartAsync(Options(two, isImplicit: true, one.AuthoritiesFile));

        Assert.Equal(AuthenticationOutcome.Authenticated, (await first.LoginAsync("alice", "secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.Authenticated, (await second.LoginAsync("alice", "secret")).Outcome);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await wrong.LoginAsync("alice", "secret")).Outcome);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_connection_that_stalls_is_replaced(bool isImplicit, bool startsTls)
    {
        await using var server = await StartedAsync();
        var serverPort = isImplicit ? server.TlsPort : server.Port;

        // The first connection searches, and the second checks passwords.
        await Task.WhenAll(Stalls.AreSurvivedAsync(serverPort, Create, connection: 1), Stalls.AreSurvivedAsync(serverPort, Create, connection: 2));

        LdapUserDirectory Create(int port)
        {
            var options = Options(server, isImplicit, server.AuthoritiesFile);
            (options.Servers, options.StartTls, options.Connections) = ([$"{(isImplicit ? "ldaps" : "ldap")}://127.0.0.1:{port}"], startsTls, 1);
            return new(options, NullLogger<LdapUserDirectory>.Instance, TimeProvider.System);
        }
    }

    [Fact]
    public async Task The_next_server_is_used_when_the_first_is_frozen()
    {
        await using var frozen = await StartedAsync();
        await using var server = await StartedAsync();
        frozen.Freeze();
        var options = Options(server, isImplicit: true, server.AuthoritiesFile);
        options.Servers = [$"ldaps://127.0.0.1:{frozen.TlsPort}", .. options.Servers];

        await using var directory = await Directories.StartAsync(options).WaitAsync(TimeSpan.FromMinutes(1));

        await directory.LoginUntilAsync(AuthenticationOutcome.Authenticated, "alice", "secret");
        Assert.Contains($"{options.Servers[0]}: no answer within 3 s", directory.Notice, StringComparison.Ordinal);
    }

    private static async Task RefusedAsync(LdapDirectoryOptions options, string text)
    {
        await using var directory = await Directories.StartAsync(options);
        Assert.Contains(text, directory.Unreadiness, StringComparison.Ordinal);
        Assert.Equal(AuthenticationOutcome.TemporarilyUnavailable, (await directory.LoginAsync("alice", "secret")).Outcome);
    }

    private static LdapDirectoryOptions Options(SlapdServer server, bool isImplicit, string authorities, LdapMode mode = LdapMode.Bind)
    {
        var options = Directories.Options(server, mode);
        (options.StartTls, options.Authorities) = (!isImplicit, authorities);
        options.Servers = [isImplicit ? $"ldaps://127.0.0.1:{server.TlsPort}" : server.Url];
        return options;
    }

    private static async Task<SlapdServer> StartedAsync(params string[] names)
    {
        var server = SlapdServer.Create(Ldif.Example, new TestAuthority(), names);
        await server.StartAsync();
        return server;
    }
}
