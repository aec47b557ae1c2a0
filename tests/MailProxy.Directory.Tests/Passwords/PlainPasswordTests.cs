using System.Text;
using MailProxy.Directory.Passwords;
using Xunit;

namespace MailProxy.Directory.Tests.Passwords;

public sealed class PlainPasswordTests
{
    // Passwords are masked with random octets in memory. Most of these lengths are near the size of the mask that short passwords use. The last is much longer.
    [Theory]
    [InlineData(1)]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(65)]
    [InlineData(128)]
    [InlineData(1_000)]
    public void A_password_matches_only_as_a_whole(int length)
    {
        var octets = Enumerable.Range(0, length).Select(i => (byte)('!' + (i % 90))).ToArray();
        Assert.True(PasswordParser.TryParse("{PLAIN}" + Encoding.UTF8.GetString(octets), out var password, out _));
        Assert.True(password.Verify(octets));
        Assert.False(password.Verify(octets.AsSpan(1)));
        Assert.False(password.Verify(octets.AsSpan(0, length - 1)));

        // The password must not match if anything is appended to it: NULs, octets of the mask, or the password itself.
        Assert.False(password.Verify([.. octets, (byte)'!']));
        Assert.False(password.Verify([.. octets, 0]));
        Assert.False(password.Verify([.. octets, .. new byte[128]]));
        Assert.False(password.Verify([.. octets, .. octets]));
        foreach (var place in new[] { 0, length / 2, length - 1 })
        {
            byte[] other = [.. octets];
            other[place] ^= 1;
            Assert.False(password.Verify(other));
        }
    }
}
