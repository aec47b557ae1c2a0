using System.Text;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests;

public sealed class PasswordFileTests
{
    [Theory]
    [InlineData("utf-8", "\uFEFFsécret \r\n", "sécret")]
    [InlineData("utf-8", "\n \n sécret\nsecond line", " sécret")]
    [InlineData("utf-16", "\uFEFFsécret\r\n", "sécret")]
    [InlineData("utf-16", "secret\r\n", "save it as UTF-8")]
    [InlineData("latin1", "sécret\r\n", "save it as UTF-8")]
    [InlineData("utf-8", "\uFEFF \r\n", "its first line is the password")]
    public void A_file_gives_the_password_that_was_typed_or_says_why_not(string encoding, string text, string expected)
    {
        using var folder = new TempDirectory();
        var path = folder.File("password");
        File.WriteAllBytes(path, Encoding.GetEncoding(encoding).GetBytes(text));
        Assert.Equal(expected, PasswordFile.FindProblem(path)?.Split(": ")[^1] ?? PasswordFile.Read(path));
    }

    [Fact]
    public void The_last_good_password_stays_while_its_file_gives_none()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, "old");
        Assert.Equal("old", PasswordFile.Read(path));
        File.WriteAllText(path, "new");
        Assert.Equal("new", PasswordFile.Read(path));
        File.WriteAllText(path, "");
        Assert.Equal("new", PasswordFile.Read(path));
        File.WriteAllBytes(path, [(byte)'n', 0xFC]);
        Assert.Equal("new", PasswordFile.Read(path));
        File.Delete(path);
        Assert.Equal("new", PasswordFile.Read(path));
    }
}
