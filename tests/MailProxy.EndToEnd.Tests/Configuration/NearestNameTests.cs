using MailProxy.Nodes.Configuration.Reading;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

public sealed class NearestNameTests
{
    private static readonly string[] Known = ["Name", "HostName", "Address", "Connections", "ConnectionsPerAddress", "LoginAttempts", "Idle", "Tls"];

    [Theory]
    [InlineData("Conections", "Connections")]
    [InlineData("HostNmae", "HostName")]
    [InlineData("host_name", "HostName")]
    [InlineData("hostname", "HostName")]
    [InlineData("Adress", "Address")]
    [InlineData("idel", "Idle")]
    [InlineData("Login", "LoginAttempts")]
    [InlineData("TlsMode", "Tls")]
    [InlineData("Colour", null)]
    [InlineData("x", null)]
    [InlineData("", null)]
    public void A_typing_mistake_is_recognised_and_a_different_word_is_not(string written, string? meant) =>
        Assert.Equal(meant, NearestName.Find(written, Known));

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("", "abc", 3)]
    [InlineData("abc", "abd", 1)]
    [InlineData("abc", "acb", 1)]
    [InlineData("abc", "ab", 1)]
    [InlineData("kitten", "sitting", 3)]
    public void Typing_mistakes_are_counted(string left, string right, int mistakes)
    {
        Assert.Equal(mistakes, NearestName.Distance(left, right));
        Assert.Equal(mistakes, NearestName.Distance(right, left));
    }
}
