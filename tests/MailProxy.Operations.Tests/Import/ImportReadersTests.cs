using System.Text;
using MailProxy.Directory.Lists;
using MailProxy.Operations.Import;

namespace MailProxy.Operations.Tests.Import;

public sealed class ImportReadersTests
{
    private const string Hash = "{SSHA512}Qy+SEn6uYZRZ2Co5kskAGxQIT01lvBUFgDeiZy4+saTUmDniA3qPTLwILIsUajX4k6LJlR/20VccaOlzr2WlmQj1bRw=";

    private static readonly ImportOptions Usual = new("example.org", null);

    // One table, in the formats in which different programs save it.
    public static TheoryData<string, byte[]> Saved()
    {
        const string table = "E-Mail;Name;Password;Store\r\nalice@example.org;Alice;{PLAIN}a;store-1\r\nbob;Bob;{PLAIN}b;\r\n";
        return new()
        {
            { "UTF-8", Encoding.UTF8.GetBytes(table) },
            { "UTF-8 with a mark", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(table)] },
            { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(table.Replace(';', '\t'))] },
            { "UTF-16 of the other kind", [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(table)] },
            { "commas, LF", Encoding.UTF8.GetBytes(table.Replace(';', ',').Replace("\r\n", "\n", StringComparison.Ordinal)) },
            { "CR", Encoding.UTF8.GetBytes(table.Replace("\r\n", "\r", StringComparison.Ordinal)) },
            { "sep=", Encoding.UTF8.GetBytes("sep=;\r\n" + table) },
            { "quoted", Encoding.UTF8.GetBytes(
                "\"E-Mail\",\"Name\",\"Password\",\"Store\"\r\n\"alice@example.org\",\"Alice, \"\"Al\"\"\r\nof Sales\",\"{PLAIN}a\",\"store-1\"\r\n\"bob\",\"Bob\",\"{PLAIN}b\",\"\"") },
            { "blanks after the separators", Encoding.UTF8.GetBytes(table.Replace(";", ", ", StringComparison.Ordinal)) },
            { "lines of blanks", Encoding.UTF8.GetBytes(" \t\r\n" + table + "  \r\n ; ;\r\n") },
            { "a code page", Encoding.Latin1.GetBytes(table.Replace("Bob", "Böb", StringComparison.Ordinal)) },
            { "blank lines and columns", Encoding.UTF8.GetBytes("\r\n" + table.Replace("\r\n", ";;\r\n", StringComparison.Ordinal) + ";;;;;\r\n") },
        };
    }

    [Theory]
    [MemberData(nameof(Saved))]
    public void A_table_is_read_in_every_usual_encoding(string how, byte[] octets)
    {
        var file = CsvUsersReader.Read(octets, Usual);
        Assert.True(file.Errors.Count == 0, $"{how}: {string.Join('\n', file.Errors)}");
        Assert.Equal(
            [("alice@example.org", "{PLAIN}a", "store-1"), ("bob@example.org", "{PLAIN}b", null)],
            file.Users.Select(user => (user.Name, user.Password, user.Home)));
        Assert.Equal(["Name"], file.Ignored.Keys);
    }

    [Fact]
    public void Passwords_in_clear_are_told_from_hashes()
    {
        var octets =
            Encoding.UTF8.GetBytes($"user,password,aliases,disabled\na,\"semi;colon, \"\"and\"\" more \",x@example.org y@example.org,yes\nb,{Hash},,no\n");
        var file = CsvUsersReader.Read(octets, Usual with { Scheme = "PLAIN" });
        Assert.Empty(file.Errors);
        Assert.Equal(
            [("semi;colon, \"and\" more ", null, true), (null, Hash, false)], file.Users.Select(user => (user.ClearPassword, user.Password, user.IsDisabled)));
        Assert.Equal(["x@example.org", "y@example.org"], file.Users[0].Aliases);
        Assert.Equal(
            "line 2: the password has no scheme. If the passwords are in clear, use --scheme PLAIN: they will be hashed. Otherwise name the scheme of the hashes, like --scheme SHA512-CRYPT", CsvUsersReader.Read(octets, Usual).Errors[0]);
    }

    [Theory]
    [InlineData("", "line 1: the file is empty")]
    [InlineData("a;b\n1;2", "line 1: the first line must name the columns, among them email or user; known are email, password, home, aliases, disabled")]
    [InlineData("email\n1", "line 1: the first line must name the columns, among them password; known are email, password, home, aliases, disabled")]
    [InlineData("user,password\na,{PLAIN}x\n\nA,{PLAIN}x", "line 4: the name is in line 2 already; keep one")]
    [InlineData("user,password\na b,{PLAIN}x", "line 2: the name is not of the form user@domain")]
    [InlineData("user,password\n,{PLAIN}x", "line 2: has no name")]
    [InlineData("user,password\na,{PLAIN}secret ", "line 2: the password begins or ends with a blank")]
    [InlineData("user,password\na,", "line 2: has no password")]
    [InlineData("user,password\na,{NEW}secret", "line 2: the password has a scheme that is not known here")]
    [InlineData("user,password,disabled\na,{PLAIN}x,perhaps", "line 2: the value in the column disabled is neither yes nor no")]
    [InlineData("user,password\na,{PLAIN}x\nb,\"{PLAIN}x\nc,{PLAIN}x", "line 3: a quotation mark is never closed")]
    public void Unreadable_lines_are_reported(string text, string error)
    {
        var file = CsvUsersReader.Read(Encoding.UTF8.GetBytes(text), Usual);
        Assert.StartsWith(error, Assert.Single(file.Errors), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", file.Errors[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("user, password\na, se cret", "se cret")]
    [InlineData("user ; password ; home\na    ; secret   ; store-1", "secret")]
    [InlineData("user,\tpassword\na,\tsecret\u00A0", "secret")]
    [InlineData("user, password\na, \" se,cret \" ", " se,cret ")]
    [InlineData("\"user\", \"password\"\n\"a\", \"secret\"", "secret")]
    [InlineData("user, password\na, {PLAIN}secret ", "{PLAIN}secret")]
    [InlineData("user,password\na, " + Hash + " ", Hash)]
    [InlineData("user,password\na, secret", null)]
    [InlineData("user\tpassword\na\tsecret ", null)]
    public void Blanks_around_a_password_are_kept_only_in_quotation_marks_and_are_an_error_if_in_doubt(string text, string? password)
    {
        var file = CsvUsersReader.Read(Encoding.UTF8.GetBytes(text), Usual with { Scheme = "PLAIN" });
        Assert.Equal(password is null ? 1 : 0, file.Errors.Count);
        Assert.Equal(password, file.Users.Select(user => user.ClearPassword ?? user.Password).SingleOrDefault());
    }

    [Fact]
    public void Names_and_passwords_in_an_unknown_code_page_are_errors() =>
        Assert.StartsWith(
            "line 2: the password has letters that are not UTF-8",
            Assert.Single(CsvUsersReader.Read(Encoding.Latin1.GetBytes("user;password\na;schön"), Usual with { Scheme = "PLAIN" }).Errors),
            StringComparison.Ordinal);

    [Fact]
    public void Users_of_a_passwd_file_come_with_their_hashes_and_limits()
    {
        var file = PasswdFileReader.Read(
            Encoding.UTF8.GetBytes($"""
                # Mail users
                alice@example.org:{Hash}:5000:5000::/var/vmail/alice::userdb_quota_rule=*:storage=1G allow_nets=10.0.0.0/8,192.0.2.7
                bob:$1$aaaaaaaa$HOxQlh0FK6aaSVhb1IWhj/
                carol:!
                dora:{Hash}::::::nologin userdb_mail=maildir:~/Maildir

                """),
            Usual);
        Assert.Empty(file.Errors);
        Assert.Equal(
            [("alice@example.org", Hash, false), ("bob@example.org", "{CRYPT}$1$aaaaaaaa$HOxQlh0FK6aaSVhb1IWhj/", false),
                ("carol@example.org", "{CRYPT}!", false), ("dora@example.org", Hash, true)],
            file.Users.Select(user => (user.Name, user.Password, user.IsDisabled)));
        Assert.Equal("10.0.0.0/8,192.0.2.7", file.Users[0].Attributes["allow_nets"]);
        Assert.Equal(["userdb_quota_rule"], file.Ignored.Keys);
    }

    [Theory]
    [InlineData("alice", "line 1: is not a line of a passwd-file")]
    [InlineData("alice:secret", "line 1: the password has no scheme")]
    [InlineData("alice::1:1", "line 1: has no password")]
    public void Errors_in_a_passwd_file_have_their_line(string text, string error) =>
        Assert.StartsWith(error, Assert.Single(PasswdFileReader.Read(Encoding.UTF8.GetBytes(text), Usual).Errors), StringComparison.Ordinal);

    [Fact]
    public void Names_without_a_domain_need_one() =>
        Assert.Equal(
            "line 1: the name has no domain; add one with --domain",
            Assert.Single(PasswdFileReader.Read("alice:{PLAIN}x"u8, new ImportOptions(null, null)).Errors));

    [Fact]
    public void Homes_are_read_from_a_popmap()
    {
        var file = PopmapReader.Read("horms:foo.bar:110\njain:jane@FOO.bar\nal@example.net: 10.0.0.7\nbad\n^(.*)@x$:$1.foo.bar\n"u8, Usual);
        Assert.Equal(
            [("horms@example.org", "foo.bar"), ("jain@example.org", "foo.bar"), ("al@example.net", "10.0.0.7")],
            file.Users.Select(user => (user.Name, user.Home)));
        Assert.Equal(
            [
                "line 4: is not a line of a popmap: user:host or user:name@host:port",
                "line 5: is a regular expression, which has no counterpart. For a whole domain use the Consul key mailproxy/domains/DOMAIN; else give each user a line",
            ],
            file.Errors);
        Assert.Equal(
            [
                "lines 1-2: the server got the name without a domain. The proxy sends the whole name: Dovecot cuts it with auth_username_format = %Ln",
                "line 2: the server knows the user by another name. The proxy logs in by the name in its directory; an auth_http service can name another",
            ],
            file.Notes);
        Assert.Equal([("10.0.0.7", "143"), ("foo.bar", "143")], file.Servers.Select(server => (server.Host, server.Meta["imap"])));
    }

    // Perdition's popmap.re has regular expressions, and its lines may lack the colon.
    [Theory]
    [InlineData("^[a-k]: localhost")]
    [InlineData("(.*)@(.*): $1_$2@localhost")]
    [InlineData("^user user2@localhost")]
    public void A_regular_expression_of_a_popmap_is_told(string line) =>
        Assert.StartsWith(
            "line 1: is a regular expression", Assert.Single(PopmapReader.Read(Encoding.UTF8.GetBytes(line), Usual).Errors), StringComparison.Ordinal);

    [Fact]
    public void A_written_table_reads_back_unchanged()
    {
        var random = new Random(11);
        const string signs = "ab ,;\t\"\n='";
        for (var round = 0; round < 5_000; round++)
        {
            var divider = ",;\t"[random.Next(3)];
            var rows = Enumerable.Range(0, random.Next(1, 5))
                .Select(_ => Enumerable.Range(0, 3)
                    .Select(_ => string.Concat(Enumerable.Range(0, random.Next(6)).Select(_ => signs[random.Next(signs.Length)]))).ToArray())
                .Where(row => row.Any(field => field.Trim().Length > 0)).Prepend(["one", "two", "three"]).ToArray();
            var lines = rows.Select(
                row => string.Join(
                    divider, row.Select(
                        field => field.AsSpan().IndexOfAny(",;\t\"\n") < 0 ? field : $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"")))
                        .ToArray();
            var read = CsvTable.Read(lines, trims: false);
            Assert.DoesNotContain(read, row => row.IsMalformed);
            Assert.Equal(rows, read.Select(row => row.Fields));
            Assert.Equal(lines.Select((_, index) => 1 + lines[..index].Sum(line => 1 + line.Count(sign => sign == '\n'))), read.Select(row => row.Line));
        }
    }
}
