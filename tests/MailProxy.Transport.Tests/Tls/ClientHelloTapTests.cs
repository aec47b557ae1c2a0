using System.Net.Security;
using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class ClientHelloTapTests
{
    private static readonly byte[] Hello = [.. new byte[43], 2, 0xAA, 0xAA, 0, 4, 0x13, 0x01, 0x00, 0x2F, .. new byte[300]];

    [Fact]
    public void A_hello_that_is_cut_gives_its_whole_suites()
    {
        TlsCipherSuite[] all = [TlsCipherSuite.TLS_AES_128_GCM_SHA256, TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA];
        Assert.All(Enumerable.Range(0, Hello.Length), length => Assert.Equal(all.Take((length - 48) / 2), ClientHelloTap.SuitesOf(Hello.AsSpan(0, length))));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public async Task The_octets_pass_unchanged_however_they_arrive(int piece)
    {
        await using var tap = new ClientHelloTap(new MemoryStream(Hello));
        var (passed, buffer) = (new List<byte>(), new byte[piece]);
        while (await tap.ReadAsync(buffer, TestContext.Current.CancellationToken) is > 0 and var read)
        {
            passed.AddRange(buffer[..read]);
        }

        Assert.Equal(Hello, passed);
        Assert.Equal(2, tap.TakeSuites().Count);
    }
}
