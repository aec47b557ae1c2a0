using System.Text;
using MailProxy.Directory.Import;
using Xunit;

namespace MailProxy.Directory.Tests.Import;

/// <summary>An import stores what the file says, or refuses it with the line.</summary>
public sealed class FaithfulImportTests
{
    private static readonly ImportOptions Usual = new("example.org", "PLAIN");

    [Theory]
    [InlineData("email,password\nann,a,secret", "has more fields")]
    [InlineData("email,password\nann,secret,", "has more fields")]
    [InlineData("email,password,\nann,a,secret", "has more fields")]
    [InlineData("email,password\nann,\"a\"secret", "a quotation mark")]
    [InlineData("email,password\nann,\"a\"secret\"", "a quotation mark")]
    [InlineData("email,password\nann,\"secret\"\"", "a quotation mark")]
    [InlineData("email,password\nann;my secret", "the name is not of the form")]
    [InlineData("email,password\nan\u200Bn,secret", "the name has an invisible")]
    [InlineData("email,password,alias\nann,secret,a\u00ADl@example.org", "the alias has an invisible")]
    [InlineData("email,password\nann@mu\u0308nchen.example,secret", "the name has an accent")]
    [InlineData("username,email,password\nann,private@example.net,secret", "the columns username and email name different users")]
    public void A_doubtful_row_is_refused_without_its_password(string text, string error)
    {
        var file = CsvUsersReader.Read(Encoding.UTF8.GetBytes(text), Usual);
        Assert.Empty(file.Users);
        Assert.StartsWith($"line 2: {error}", Assert.Single(file.Errors), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", file.Errors[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("jörg,x,,", "name")]
    [InlineData("ann,{PLAIN}grün,,", "password")]
    [InlineData("ann,x,jörg@example.org,", "alias")]
    [InlineData("ann,x,,köln", "home")]
    public void A_value_in_a_code_page_is_refused(string row, string what) => Assert.StartsWith(
        $"line 2: the {what} has letters that are not UTF-8",
        Assert.Single(CsvUsersReader.Read(Encoding.Latin1.GetBytes($"user,password,alias,home\n{row}"), Usual).Errors),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("username,domain,password\nbob,example.net,x")]
    [InlineData("email,username,password\nprivate@example.com,bob@example.net,x")]
    [InlineData("email,username,domain,password\nprivate@example.com,bob,example.net,x")]
    [InlineData("name,email,password\nBob,bob@example.net,x")]
    public void Lists_and_imports_find_the_same_name(string text)
    {
        Assert.Equal("bob@example.net", Assert.Single(CsvUsersReader.Read(Encoding.UTF8.GetBytes(text), Usual).Users).Name);
        Assert.Equal("bob@example.net", Assert.Single(NameListReader.Read(Encoding.UTF8.GetBytes(text))).Name);
    }

    [Theory]
    [InlineData("a\"b")]
    [InlineData("a\"b\"")]
    [InlineData("a\u2028b\u0085c\fd")]
    public void A_password_is_kept_whole(string password)
    {
        var file = CsvUsersReader.Read(Encoding.UTF8.GetBytes($"user\tpassword\nann\t{password}\nbob\t{password}"), Usual);
        Assert.Equal([password, password], file.Users.Select(user => user.ClearPassword));
    }

    [Fact]
    public void Other_bytes_in_a_passwd_file_change_no_name_and_no_password()
    {
        var file = PasswdFileReader.Read([.. "\uFEFFann:{PLAIN}grün\n\uFEFFbob:{PLAIN}b:1:1:J"u8, 0xFC, .. "rgen:/b::\n"u8], Usual);
        Assert.Empty(file.Errors);
        Assert.Equal([("ann@example.org", "{PLAIN}grün"), ("bob@example.org", "{PLAIN}b")], file.Users.Select(user => (user.Name, user.Password)));
    }

    [Theory]
    [InlineData("ann@example.org|{PLAIN}secret|userdb_mail=maildir:~/m", "is not a line of a passwd-file")]
    [InlineData("al:{PLAIN}secret::::::user=ann@example.org", "opens the mailbox of another user")]
    public void A_line_of_no_account_is_refused_without_its_password(string line, string error)
    {
        var said = Assert.Single(PasswdFileReader.Read(Encoding.UTF8.GetBytes(line), Usual).Errors);
        Assert.StartsWith($"line 1: {error}", said, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_that_repeats_an_account_is_its_alias()
    {
        var text = "ann:{PLAIN}x:1:1::/mail/ann/home::\nal:{PLAIN}x:1:1::/mail/ann/home::\nbob:{PLAIN}x:1:1::/mail::\neve:{PLAIN}x:1:1::/mail::"u8;
        var file = PasswdFileReader.Read(text, Usual);
        Assert.Equal(["ann@example.org", "bob@example.org", "eve@example.org"], file.Users.Select(user => user.Name));
        Assert.Equal(["al@example.org"], file.Users[0].Aliases);
    }

    [Theory]
    [InlineData("%Ld", "domain")]
    [InlineData("%Lu", null)]
    public void A_hash_by_domain_becomes_the_spread(string hash, string? spread)
    {
        var file = DirectorReader.Read(Encoding.UTF8.GetBytes($"director_mail_servers = 192.0.2.1\ndirector_username_hash = {hash}"));
        Assert.Equal(spread, Assert.Single(file.Servers).Meta.GetValueOrDefault("spread"));
    }
}
