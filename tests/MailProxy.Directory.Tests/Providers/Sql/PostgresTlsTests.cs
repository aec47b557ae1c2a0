using System.Security.Cryptography.X509Certificates;
using MailProxy.Directory.Providers.Sql;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.Sql;

[Trait(Tier.Name, Tier.Servers)]
public sealed class PostgresTlsTests
{
    [Fact]
    public async Task A_server_needs_a_certificate_from_the_right_authority_and_with_its_name()
    {
        var authority = new TestAuthority();
        await using var server = await PostgresDirectory.StartAsync();
        await OfferTlsAsync(server, authority);

        using var folder = new TempDirectory();
        await System.IO.File.WriteAllTextAsync(folder.File("right.pem"), authority.Issuer.Root.ExportCertificatePem());
        await System.IO.File.WriteAllTextAsync(folder.File("wrong.pem"), new TestAuthority().Issuer.Root.ExportCertificatePem());

        Assert.Null(await UnreadinessAsync(server, folder.File("right.pem"), "127.0.0.1"));
        Assert.Null(await UnreadinessAsync(server, folder.File("right.pem"), "localhost"));
        Assert.Contains("certificate", await UnreadinessAsync(server, folder.File("wrong.pem"), "127.0.0.1"), StringComparison.OrdinalIgnoreCase);
        Assert.Contains("certificate", await UnreadinessAsync(server, folder.File("right.pem"), "127.0.0.2"), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("Require")]
    [InlineData("Disable")]
    public async Task A_connection_that_stalls_is_replaced(string mode)
    {
        await using var server = await PostgresDirectory.StartAsync();
        await OfferTlsAsync(server, new TestAuthority());
        await Stalls.AreSurvivedAsync(
            server.Port, port => SqlRig.PostgreSql($"{server.Reader};Port={port};SSL Mode={mode}", options => options.Connections = 1));
    }

    private static async Task OfferTlsAsync(PostgresServer server, TestAuthority authority)
    {
        using var certificate = authority.Server();
        await server.ExecuteAsync(SqlRig.Users("mailproxy.", "true"));
        var key = certificate.GetECDsaPrivateKey() is { } ecdsa
            ? ecdsa.ExportPkcs8PrivateKeyPem() : certificate.GetRSAPrivateKey()!.ExportPkcs8PrivateKeyPem();
        await server.ExecuteAsync($"ALTER SYSTEM SET ssl_cert_file = '{server.WriteFile("server.crt", certificate.ExportCertificatePem())}'");
        await server.ExecuteAsync($"ALTER SYSTEM SET ssl_key_file = '{server.WriteFile("server.key", key)}'");
        await server.ExecuteAsync("ALTER SYSTEM SET ssl = on");
        await server.ExecuteAsync("SELECT pg_reload_conf()");
        await server.KillAsync();
        await server.LaunchAsync();
    }

    private static async Task<string?> UnreadinessAsync(PostgresServer server, string authority, string host)
    {
        var connection = server.Reader
            .Replace("SSL Mode=Disable", $"SSL Mode=VerifyFull;Root Certificate={authority}", StringComparison.Ordinal)
            .Replace("127.0.0.1", host, StringComparison.Ordinal);
        await using var directory = SqlRig.PostgreSql(connection);
        await directory.StartAsync(CancellationToken.None);
        if (directory.Unreadiness is null)
        {
            Assert.Equal(AuthenticationOutcome.Authenticated, await directory.OutcomeAsync("alice@example.org", "secret"));
        }

        return directory.Unreadiness;
    }
}
