using System.Text;
using MailProxy.Directory.Providers.File;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

public sealed class AddressOctetsTests
{
    private const string Signs = "aZ09@@..--_+ \t\0é\u00FCxn%\"\u3002";

    /// <summary>Names are canonicalized by two implementations, one on strings and one on octets. They must agree for all names.</summary>
    [Fact]
    public void Octets_are_those_of_the_canonical_name()
    {
        var random = new Random(4711);
        var octets = new byte[AddressOctets.Most];
        for (var round = 0; round < 20_000; round++)
        {
            var length = random.Next(40) == 0 ? random.Next(400) : random.Next(12);
            var text = string.Concat(Enumerable.Range(0, length).Select(_ => Signs[random.Next(Signs.Length)]));
            var defaultDomain = random.Next(2) == 0 ? null : "example.org";

            var written = AddressOctets.Write(text, defaultDomain, octets, out var at);

            var name = AddressName.Parse(text, defaultDomain)?.ToString();
            Assert.Equal(name, written == 0 ? null : Encoding.UTF8.GetString(octets, 0, written));
            Assert.True(written == 0 || octets[at] == '@');
        }
    }
}
