using System.Net;
using MailProxy.Directory.Pipeline.Access;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Access;

public sealed class BlockListTests
{
    [Theory]
    [InlineData("192.0.2.0/24 ; SBL123", "192.0.2.255", "192.0.2.0/24")]
    [InlineData("\t192.0.2.7\t# fail2ban mailproxy", "::ffff:192.0.2.7", "192.0.2.7/32")]
    [InlineData("::ffff:192.0.2.0/120", "192.0.2.7", "192.0.2.0/24")]
    [InlineData("2001:DB8::/32\u00a0", "2001:db8:1::7", "2001:db8::/32")]
    [InlineData("0.0.0.0/0", "203.0.113.1", "0.0.0.0/0")]
    [InlineData("0.0.0.0/0", "2001:db8::1", null)]
    [InlineData("192.0.2.0/25", "192.0.2.128", null)]
    [InlineData("; 192.0.2.7", "192.0.2.7", null)]
    public void A_line_reads_as_in_published_lists(string line, string client, string? network)
    {
        var list = new BlockList(["# A list", "", line]);

        Assert.Null(list.Skipped.Summary);
        Assert.Equal(network is null ? null : (IPNetwork.Parse(network), 3), list.Find(IPAddress.Parse(client)));
    }

    [Theory]
    [InlineData("192.0.2")]
    [InlineData("192.0.2.0/2")]
    [InlineData("192.0.2.0/33")]
    [InlineData("192.0.2.0/")]
    [InlineData("192.0.2.1 192.0.2.2")]
    [InlineData("192.0.2.1-192.0.2.9")]
    [InlineData("mail.example.org")]
    public void A_bad_line_is_named_and_blocks_nobody(string line)
    {
        var list = new BlockList(["198.51.100.1", line, "198.51.100.2"]);

        Assert.StartsWith($"line 2 is skipped: '{line}' is ", list.Skipped.Summary, StringComparison.Ordinal);
        Assert.Equal(2, list.Count);
        Assert.Null(list.Find(IPAddress.Parse("192.0.2.1")));
    }

    [Fact]
    public void No_text_ends_the_reading_or_forges_a_line()
    {
        var random = new Random(1);
        string[] pieces = ["192.0.2.0", "::", "ffff:", "1", "0", ".", "/", "/24", "/96", "/120", "%", "[", "]", ":", " ", "\u001b", "\0", "-", "+", "\ud800"];
        for (var round = 0; round < 50_000; round++)
        {
            var list = new BlockList([string.Concat(random.GetItems(pieces, random.Next(1, 7)))]);

            Assert.DoesNotContain(list.Skipped.Summary ?? "", char.IsControl);
        }
    }

    [Theory]
    [InlineData(4)]
    [InlineData(16)]
    public void The_widest_network_of_an_address_is_found_among_many_that_overlap(int octets)
    {
        var random = new Random(octets);
        IPAddress AnyAddress() => new(random.GetItems<byte>([0x00, 0x01, 0x80, 0xfe], octets));
        for (var round = 0; round < 200; round++)
        {
            var networks = Enumerable.Range(0, random.Next(40)).Select(_ => new IPNetwork(AnyAddress(), random.Next(1, 33))).ToList();
            var list = new BlockList(networks.Select(network => network.ToString()));
            foreach (var address in Enumerable.Range(0, 100).Select(_ => AnyAddress()))
            {
                var expected = networks.Index().Where(one => one.Item.Contains(address)).OrderBy(one => one.Item.PrefixLength)
                    .Select(one => ((IPNetwork, int)?)(one.Item, one.Index + 1)).FirstOrDefault();

                Assert.Equal(expected, list.Find(address));
            }
        }
    }
}
