using System.Text;
using System.Text.RegularExpressions;
using MailProxy.MoveApi;
using Xunit;

namespace MailProxy.Store.Tests.Moves;

public sealed partial class MailDigestTests
{
    [Theory]
    [InlineData("a\r\nb\r\n", "a\nb\n", true)]
    [InlineData("a\r\r\n", "a\n", true)]
    [InlineData("a\0", "a\u0080", true)]
    [InlineData("a\rb", "ab", false)]
    [InlineData("a\r", "a", false)]
    [InlineData("a\n\n", "a\n", false)]
    [InlineData("a \n", "a\n", false)]
    public void Only_what_servers_change_is_overlooked(string one, string other, bool isSame)
    {
        var (first, second) = (Encoding.Latin1.GetBytes(one), Encoding.Latin1.GetBytes(other));
        Assert.Equal(isSame, MailDigest.Of(first) == MailDigest.Of(second));
        Assert.NotEqual(MailDigest.Exact(first), MailDigest.Exact(second));
    }

    [Fact]
    public void Any_cutting_into_pieces_gives_the_digest_of_the_normal_form()
    {
        using var digest = new MailDigest();
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var content = random.GetItems("\r\r\n\0ab"u8, random.Next(seed % 5 == 0 ? 20_000 : 20));
            var normal = LineEnd().Replace(Encoding.Latin1.GetString(content), "\n").Replace('\0', '\u0080');
            var expected = MailDigest.Exact(Encoding.Latin1.GetBytes(normal));
            for (var rest = content.AsSpan(); !rest.IsEmpty;)
            {
                var length = Math.Min(rest.Length, random.Next(seed % 2 == 0 ? 4 : 6_000));
                digest.Add(rest[..length]);
                rest = rest[length..];
            }

            Assert.Equal((seed, expected, expected), (seed, digest.End(), MailDigest.Of(new MemoryStream(content))));
        }
    }

    [GeneratedRegex("\r+\n")]
    private static partial Regex LineEnd();
}
