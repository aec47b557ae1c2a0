using MailProxy.Moves.ForeignStores.Clients;
using MailProxy.Moves.ForeignStores.Targets;

namespace MailProxy.Moves.Tests;

public sealed class CopySourceTests
{
    [Theory]
    [InlineData("V23", "V23", null, "tcps:[2001:db8::21]:2425", "the DNS name [2001:db8::21]")]
    [InlineData("V23", "V24", null, "tcps:2001:db8::21:2425", "ssl_client_ca_file")]
    [InlineData("V24", "V24", "a.internal", "tcps:2001:db8::21:2425", "ssl_client_ca_file")]
    [InlineData("V24", "V23", "a.internal", "tcps:a.internal:2425", "/etc/hosts at the Dovecot 2.3: 2001:db8::21 a.internal")]
    [InlineData("V24", "V23", null, "tcps:[2001:db8::21]:2425", "register that store by its name")]
    public void Each_pair_of_versions_gets_an_IPv6_address_in_its_form(string source, string target, string? name, string destination, string advice)
    {
        var from = CopySource.OfIpV6(IPAddress.Parse("2001:0DB8::21"), 2425, name, Enum.Parse<DovecotVersion>(source), Enum.Parse<DovecotVersion>(target));

        Assert.Equal(destination, from.Destination);
        Assert.Contains(advice, from.Advice, StringComparison.Ordinal);
    }
}
