using System.Text;
using MailProxy.Directory.Editing;
using MailProxy.Operations.Import;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Operations.Tests.Import;

public sealed class ClosedAccountsTests
{
    // 2026-03-01 is day 20513 since 1970.
    private static readonly ImportOptions Clear = new("example.org", "PLAIN") { Time = new FakeTimeProvider(new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero)) };

    public static TheoryData<string> Marks => ["", " ", "NULL", "null", " NULL ", @"\N", "(null)", "<null>", "[NULL]", "None", "NaN", "#N/A"];

    [Theory]
    [MemberData(nameof(Marks))]
    public void A_mark_for_no_value_is_no_password_and_no_name(string mark)
    {
        foreach (var file in new[] { Csv($"user,password\na,{mark}"), Csv($"user\tpassword\na\t\"{mark}\""), Passwd($"\na:{mark}:1:1") })
        {
            Assert.StartsWith("line 2: has no password", Assert.Single(file.Errors), StringComparison.Ordinal);
        }

        Assert.Equal(["line 2: has no name"], Csv($"user,password\n{mark},secret").Errors);
        Assert.Equal(["line 1: has no name"], Passwd($"{mark.TrimStart('#')}:secret").Errors);
    }

    [Theory]
    [MemberData(nameof(Marks))]
    public void A_mark_for_no_value_is_no_store_alias_or_limit(string mark)
    {
        var marks = string.Join(',', Enumerable.Repeat(mark, 9));
        var file = Csv($"user,password,home,aliases,disabled,allow_nets,expired,phone,proxy,host,port\na,secret,{marks}");
        Assert.Equal("open", Describe(file));
        Assert.Equal((null, 0, 0, 0), (file.Users[0].Home, file.Users[0].Aliases.Count, file.Ignored.Count, file.Servers.Count));
        Assert.Equal("disabled", Describe(Csv($"user,password,active\na,secret,{mark}")));
        Assert.Null(Assert.Single(Passwd($"a:secret::::::host={mark.Trim()} director_tag={mark.Trim()}").Users).Home);
        Assert.Empty(PopmapReader.Read(Encoding.UTF8.GetBytes($"a:{mark}"), Clear).Users);
    }

    [Theory]
    [InlineData("!")]
    [InlineData("!!")]
    [InlineData("*")]
    [InlineData("x")]
    [InlineData("*LK*")]
    [InlineData("!$1$aaaaaaaa$HOxQlh0FK6aaSVhb1IWhj/")]
    [InlineData("*{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=")]
    [InlineData("{CRYPT}!$1$aaaaaaaa$HOxQlh0FK6aaSVhb1IWhj/")]
    public void A_locked_password_stays_locked_with_every_scheme(string password)
    {
        foreach (var scheme in new[] { null, "PLAIN", "SHA512-CRYPT", "SSHA" })
        {
            foreach (var file in new[] { Csv($"user,password\na,{password}", scheme), Passwd($"a:{password}", scheme) })
            {
                var user = Assert.Single(file.Users);
                Assert.Equal((scheme, true, null), (scheme, user.IsClosed, user.ClearPassword));
                Assert.Contains(user.Password!, Merge("""{"domains":["example.org"],"users":[]}""", file, replaces: false).Text, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("active", "1", "open")]
    [InlineData("active", "t", "open")]
    [InlineData("active", "0", "disabled")]
    [InlineData("active", "2", "disabled")]
    [InlineData("Is Active", "f", "disabled")]
    [InlineData("enabled", "N", "disabled")]
    [InlineData("active\tactive", "1\t0", "disabled")]
    [InlineData("active\tdomain_active", "1\t0", "disabled")]
    [InlineData("phone\tactive", "123", "disabled")]
    [InlineData("disabled", "t", "disabled")]
    [InlineData("locked", "yes", "disabled")]
    [InlineData("suspended", "0", "open")]
    [InlineData("nologin", "Y", "disabled")]
    [InlineData("deny", "1", "disabled")]
    [InlineData("deleted_at", "2020-01-01 10:00:00+01", "disabled")]
    [InlineData("deleted_at", "0000-00-00 00:00:00", "open")]
    [InlineData("locked_until", "2026-04-01", "disabled")]
    [InlineData("locked_until", "2026-02-01", "open")]
    [InlineData("status", "Active", "open")]
    [InlineData("zimbraAccountStatus", "closed", "disabled")]
    [InlineData("state", "Texas", "open")]
    [InlineData("userAccountControl", "514", "disabled")]
    [InlineData("expired", "9999-12-31 00:00:00", "open")]
    [InlineData("expired", "2026-02-28 00:00:00", "disabled")]
    [InlineData("expired", "1", "disabled")]
    [InlineData("expires", "1700000000", "disabled")]
    [InlineData("password_expiry", "2025-01-01 00:00:00", "expired")]
    [InlineData("password_expiry", "2000-01-01 00:00:00", "open")]
    [InlineData("authsource", "ldap", "disabled")]
    [InlineData("kind", "location", "disabled")]
    [InlineData("vacation_active", "0", "open")]
    [InlineData("imap", "imap.example.org", "open")]
    [InlineData("enableimap\tenablepop3", "1\t1", "open")]
    [InlineData("enableimap", "0", "protocols=pop3,submission,sieve")]
    [InlineData("enablepop3secured\tenablemanagesieve", "0\t0", "protocols=imap,submission,http")]
    [InlineData("disablesmtp\tdisableimap", "y\tn", "protocols=imap,pop3,sieve,http")]
    [InlineData("smtp_active", "0", "protocols=imap,pop3,sieve,http")]
    [InlineData("protocols\tdisableimap", "imap\ty", "protocols=none")]
    [InlineData("attributes", """{"force_pw_update": "0", "pop3_access": "0", "sogo_access": "0", "imap_access": "1"}""", "protocols=imap,submission,sieve")]
    [InlineData("allow_nets", "10.0.0.0/8", "allow_nets=10.0.0.0/8")]
    public void Columns_close_or_limit_an_account(string headings, string values, string expected) =>
        Assert.Equal(expected, Describe(Csv($"user\tpassword\t{headings}\na\tsecret\t{values}")));

    [Theory]
    [InlineData("active", "perhaps")]
    [InlineData("status", "on leave")]
    [InlineData("expires", "03/04/2025")]
    [InlineData("enableimap", "7")]
    [InlineData("attributes", "{imap_access")]
    [InlineData("attributes", "\"{\"\"imap_access\"\":\"\"\\ud800\"\"}\"")]
    public void A_value_that_may_close_the_account_must_be_understood(string heading, string value) =>
        Assert.Contains($"column {heading}", Assert.Single(Csv($"user,password,{heading}\na,secret,{value}").Errors), StringComparison.Ordinal);

    [Theory]
    [InlineData("expires", "2026-04-01", "line 2: expires is in the future")]
    [InlineData("blocked_by_billing_lock", "1", "line 2: blocked_by_billing_lock is yes: the import does not know this field")]
    public void A_limit_that_is_not_carried_over_is_named(string heading, string value, string note) =>
        Assert.StartsWith(note, Assert.Single(Csv($"user,password,{heading}\na,secret,{value}").Notes), StringComparison.Ordinal);

    [Theory]
    [InlineData("::::::nologin=", "disabled")]
    [InlineData("::::::deny", "disabled")]
    [InlineData("::::::fail=y", "disabled")]
    [InlineData("::::::noauthenticate", "disabled")]
    [InlineData("::::::active=0", "disabled")]
    [InlineData("::::::allow_nets=", "disabled")]
    [InlineData("::::::allow_real_nets=10.0.0.0/8", "allow_nets=10.0.0.0/8")]
    [InlineData(":5000:5000::/home/a:/usr/sbin/nologin:userdb_quota_rule=*:storage=1G", "open")]
    [InlineData(":20000:0:99999:7:::", "open")]
    [InlineData(":20000:0:99999:7::1:", "disabled")]
    [InlineData(":20000:0:99999:7::20513:", "disabled")]
    [InlineData(":20000:0:99999:7::20514:", "open")]
    [InlineData(":20000:0:90:7:::", "expired")]
    [InlineData(":0:0:99999:7:::", "expired")]
    [InlineData(":1001:1001::0:0:Alice:/home/a:/bin/sh", "open")]
    [InlineData(":1001:1001::0:1700000000:Alice:/home/a:/bin/sh", "disabled")]
    public void Fields_of_a_passwd_or_shadow_file_close_or_limit_an_account(string rest, string expected) =>
        Assert.Equal(expected, Describe(Passwd("a:secret" + rest)));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_import_closes_and_limits_accounts_or_names_them_and_opens_none(bool replaces)
    {
        const string Before = """
            {"domains":["example.org"],"users":[
            {"name":"a@example.org","password":"{PLAIN}own"},
            {"name":"b@example.org","password":"{PLAIN}own","disabled":false,"attributes":{"quota":1,"Protocols":"pop3 smtp"}},
            {"name":"c@example.org","password":"{PLAIN}own","disabled":true},
            {"name":"d@example.org","password":"{PLAIN}own","expired":true},
            {"name":"e@example.org","password":"{CRYPT}!"},
            {"name":"f@example.org","password":"{CRYPT}!"}]}
            """;
        var file = Csv("user,password,active,enablepop3,allow_nets\na,p,0,0,\nb,p,0,0,10.0.0.0/8\nc,p,1,1,\nd,p,1,1,\ne,p,1,1,\nf,*,1,1,");
        var (report, text) = Merge(Before, file, replaces);
        Assert.Equal(replaces ? [] : ["a@example.org", "b@example.org"], report.StillOpen);
        Assert.Equal(replaces ? ["a@example.org", "b@example.org", "f@example.org"] : [], report.Closed);
        Assert.Equal(replaces ? ["c@example.org", "d@example.org", "e@example.org"] : [], report.StillClosed);
        Assert.Equal(
            !replaces ? Before : """
                {"domains":["example.org"],"users":[
                {"name":"a@example.org","password":"{PLAIN}p", "disabled": true, "attributes": { "protocols": "imap,submission,sieve,http" }},
                {"name":"b@example.org","password":"{PLAIN}p","disabled":true,"attributes":{"quota":1,"Protocols":"submission", "allow_nets": "10.0.0.0/8"}},
                {"name":"c@example.org","password":"{PLAIN}p","disabled":true},
                {"name":"d@example.org","password":"{PLAIN}p","expired":true},
                {"name":"e@example.org","password":"{PLAIN}p", "disabled": true},
                {"name":"f@example.org","password":"{CRYPT}!"}]}
                """,
            text);
    }

    [Fact]
    public void An_import_of_stores_says_that_it_closes_no_account() => Assert.StartsWith(
        "line 1: closes or limits the account, but only stores are imported",
        PasswdFileReader.Read("a:::::::nologin"u8, Clear with { IsHomesOnly = true }).Notes[0],
        StringComparison.Ordinal);

    private static ImportedFile Csv(string text, string? scheme = "PLAIN") => CsvUsersReader.Read(Encoding.UTF8.GetBytes(text), Clear with { Scheme = scheme });

    private static ImportedFile Passwd(string text, string? scheme = "PLAIN") =>
        PasswdFileReader.Read(Encoding.UTF8.GetBytes(text), Clear with { Scheme = scheme });

    private static string Describe(ImportedFile file)
    {
        Assert.Empty(file.Errors);
        var user = Assert.Single(file.Users);
        return user.IsDisabled ? "disabled" : user.IsExpired ? "expired"
            : string.Join(' ', user.Attributes.Select(one => $"{one.Key}={one.Value}").DefaultIfEmpty("open"));
    }

    private static (MergeReport Report, string Text) Merge(string before, ImportedFile file, bool replaces)
    {
        var document = UsersDocument.Read(Encoding.UTF8.GetBytes(before), "", null, out _)!;
        var report = new UsersMerge(document, replaces).Add(file.Users, password => "{PLAIN}" + password);
        var text = Encoding.UTF8.GetString(document.Write(out var errors));
        Assert.Empty(errors);
        return (report, text);
    }
}
