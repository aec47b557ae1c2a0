using MailProxy.Routing.Consul.Feeds;
using Xunit;

namespace MailProxy.Routing.Tests.Parsing;

public sealed class StoreInstanceReaderTests
{
    [Theory]
    [InlineData("fe80::1%eth0", true)]
    [InlineData("fe80::1%\r\n", false)]
    public void The_zone_of_an_address_has_no_control_characters(string address, bool isUsed) => Assert.Equal(
        isUsed, StoreInstanceReader.Read(new() { Service = new() { Id = "store-1", Address = address } }, null, new HashSet<string>()) is not null);
}
