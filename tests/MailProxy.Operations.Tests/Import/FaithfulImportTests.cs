using System.Text;
using MailProxy.Directory.Lists;
using MailProxy.Operations.Import;

namespace MailProxy.Operations.Tests.Import;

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
    [InlineData("user,password,active\nann,1,{SHA}secret", "the value in the column active is neither")]
    [InlineData("user,password,expires\nann,a,secret", "the value in the column expires is neither")]
    [InlineData("user,password,allow_nets\nann,a,secret", "the value of allow_nets is no list of networks")]
    [InlineData("user,password,port,host,proxy\nann,a,secret,h,y", "the port is not a number")]
    [InlineData("user,password\nuser,password", "has headings")]
    [InlineData("user,password\n\uFEFFPassword,E-Mail", "has headings")]
    [InlineData("user,password\nann,\"secret\n\"", "the password has a line break")]
    [InlineData("user,password\nann,\"{PLAIN}a\r\nsecret\"", "the password has a line break")]
    [InlineData("user,password\nann,\"secret\nbob,secret\"", "quotation marks join")]
    [InlineData("user,password,phone\nann,secret,\"1\nbob,secret,2\"", "quotation marks join")]
    [InlineData("user,password,password\nann,secret,secret2", "the columns 2 and 3 (password) have different values")]
    [InlineData("user,hash,password\nann,secret,secret2", "the columns 3 and 2 (password) have different values")]
    [InlineData("user,password,home,Home\nann,a,,secret", "the columns 3 and 4 (home) have different values")]
    [InlineData("user,password,user\nann,a,secret", "the columns 1 and 3 (user) have different values")]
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
    [InlineData("ann:{PLAIN}a:secret:5000:5000::/home/a::", "the field after the password is no uid")]
    [InlineData("ann:a:secret::::::", "the field after the password is no uid")]
    [InlineData("ann:{PLAIN}a:secret", "the field after the password is no uid")]
    public void A_line_of_no_account_is_refused_without_its_password(string line, string error)
    {
        var said = Assert.Single(PasswdFileReader.Read(Encoding.UTF8.GetBytes(line), Usual).Errors);
        Assert.StartsWith($"line 1: {error}", said, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ann:{PLAIN}a:vmail:vmail", "{PLAIN}a")]
    [InlineData("ann:{PLAIN}a:vmail:5000::/home/a::", "{PLAIN}a")]
    [InlineData("ann:{PLAIN}a:::::::", "{PLAIN}a")]
    [InlineData("ann:{PLAIN.B64}YTpi:5000", "{PLAIN.B64}YTpi")]
    public void A_uid_may_be_a_number_or_a_name(string line, string password) =>
        Assert.Equal(password, Assert.Single(PasswdFileReader.Read(Encoding.UTF8.GetBytes(line), Usual).Users).Password);

    [Fact]
    public void The_rest_of_a_password_for_a_server_is_not_named_as_a_field() => Assert.Equal(
        ["text after pass=", "userdb_quota"], PasswdFileReader.Read("ann:{PLAIN}a::::::host=h pass=my secret userdb_quota=1"u8, Usual).Ignored.Keys);

    [Fact]
    public void A_column_may_be_repeated_with_the_same_values() =>
        Assert.Equal("ann@example.net", Assert.Single(CsvUsersReader.Read("user,domain,password,domain\nann,example.net,a,example.net"u8, Usual).Users).Name);

    [Theory]
    [InlineData("utf-16LE")]
    [InlineData("utf-16BE")]
    public void Utf16_without_a_byte_order_mark_is_one_error(string encoding)
    {
        var octets = Encoding.GetEncoding(encoding).GetBytes("user,password\r\nann:a\r\n");
        IReadOnlyList<string>[] errors =
        [
            CsvUsersReader.Read(octets, Usual).Errors, PasswdFileReader.Read(octets, Usual).Errors,
            PopmapReader.Read(octets, Usual).Errors, DirectorReader.Read(octets).Errors,
        ];
        Assert.All(errors, said => Assert.Contains("UTF-16 without a byte order mark", Assert.Single(said), StringComparison.Ordinal));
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
