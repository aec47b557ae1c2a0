using System.Security.Cryptography.X509Certificates;
using MailProxy.Configuration;
using MailProxy.Store.Hosting;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class PeerReviewTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, true, "store-1a", "")]
    [InlineData(false, true, "store-1a", "Moves:ClientCertificate")]
    [InlineData(true, false, "store-1a", "Tls:ClientAuthorities")]
    [InlineData(true, true, "store-1b", "Access:TrustedStores")]
    public void A_node_of_a_pair_must_accept_its_own_certificate(bool isForClients, bool hasAuthority, string trusted, string setting)
    {
        var config = new StoreConfig { Listeners = [new() { Port = 993, Tls = Transport.Tls.ListenerTlsMode.Implicit }] };
        config.Pair.Role = Store.Pairs.PairRole.First;
        config.Moves.ClientCertificate = Write("own.crt", isForClients ? _authority.Client("store-1a") : _authority.Server("store-1a"));
        config.Tls.ClientAuthorities = Write("ca.pem", (hasAuthority ? _authority : new()).Authorities[0]);
        config.Access.TrustedStores.Add(trusted);

        Assert.Equal(setting, PeerReview.Find(config).SingleOrDefault("").Split(": ")[0]);
    }

    [Theory, InlineData(true, "operations", ""), InlineData(false, "operations", "will refuse"), InlineData(true, "proxy", "may only look")]
    public void An_operations_node_needs_a_client_certificate_with_a_trusted_name(bool isForClients, string name, string warning)
    {
        var config = new ProxyConfig();
        (config.Admin.TrustedOperators, config.Admin.ConsulTokenFile) = (["operations"], "operator.token");
        config.Admin.Certificate = Write("admin.crt", isForClients ? _authority.Client(name) : _authority.Server(name));

        Assert.Equal(warning.Length == 0 ? [] : [true], PeerReview.Find(config).Select(found => found.Contains(warning, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_fence_must_be_executable()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix's rights");
        var config = new ProxyConfig();
        (config.Routing.Servers.Fence, config.Routing.Servers.CatchUp) = (_folder.File("fence"), "/bin/sh");
        File.WriteAllText(config.Routing.Servers.Fence, "#!/bin/sh\n");

        Assert.StartsWith("Routing:Servers:Fence: ", Assert.Single(PeerReview.Find(config)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_entry_that_fixes_nothing_is_compared_as_by_version_1_1_0()
    {
        List<Proxy.Login.Connect.StoreAccessOptions> access = [new() { Store = "old" }];
        Assert.DoesNotMatch("Addresses|Login", Assert.Single(ComparedSettings.ValuesOf(access, "Stores:Access")).Text);

        access[0].Addresses = ["192.0.2.7"];
        Assert.Contains("192.0.2.7", Assert.Single(ComparedSettings.ValuesOf(access, "Stores:Access")).Text, StringComparison.Ordinal);
    }

    private string Write(string name, X509Certificate2 certificate)
    {
        File.WriteAllText(_folder.File(name), certificate.ExportCertificatePem());
        return _folder.File(name);
    }
}
