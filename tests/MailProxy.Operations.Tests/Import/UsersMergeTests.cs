using System.Text;
using MailProxy.Directory.Editing;
using MailProxy.Operations.Import;

namespace MailProxy.Operations.Tests.Import;

public sealed class UsersMergeTests
{
    private static readonly ImportedUser[] Users =
    [
        new(1, "alice@example.org") { Password = "{PLAIN}imported", Home = "store-2" },
        new(2, "bob@example.net") { ClearPassword = "b" },
    ];

    private readonly UsersDocument _document = UsersDocument.Read(
        """{"domains":["example.org"],"users":[{"name":"alice@example.org","password":"{PLAIN}own","home":"store-1","aliases":["al@example.org"]}]}"""u8.ToArray(), "", null, out _)!;

    [Fact]
    public void Existing_users_are_not_changed_by_default()
    {
        var report = new UsersMerge(_document, replaces: false).Add(Users, password => "{PLAIN}hash of " + password);
        Expect(report, added: ["bob@example.net"], changed: [], kept: ["alice@example.org"]);
        var written = Written();
        Assert.Contains("{PLAIN}own", written, StringComparison.Ordinal);
        Assert.Contains("{PLAIN}hash of b", written, StringComparison.Ordinal);
    }

    [Fact]
    public void Replaced_users_keep_what_was_not_imported()
    {
        var report = new UsersMerge(_document, replaces: true).Add(Users, password => "{PLAIN}" + password);
        Expect(report, added: ["bob@example.net"], changed: ["alice@example.org"], kept: []);
        Assert.Contains(
            """{"name":"alice@example.org","password":"{PLAIN}imported","home":"store-2","aliases":["al@example.org"]}""", Written(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "store-1")]
    [InlineData(true, "store-2")]
    public void Homes_are_set_for_existing_users_only(bool replaces, string home)
    {
        var report =
            new UsersMerge(_document, replaces).SetHomes([new(1, "alice@example.org") { Home = "store-2" }, new(2, "zoe@example.org") { Home = "store-2" }]);
        Assert.Equal(["zoe@example.org"], report.Unknown);
        Assert.Equal(replaces, report.Changed.Count == 1);
        Assert.Equal(!replaces, report.IsEmpty);
        Assert.Contains($"\"home\":\"{home}\"", Written(), StringComparison.Ordinal);
    }

    private static void Expect(MergeReport report, string[] added, string[] changed, string[] kept)
    {
        Assert.Equal(added, report.Added);
        Assert.Equal(changed, report.Changed);
        Assert.Equal(kept, report.Kept);
        Assert.Equal(["example.net"], report.Domains);
    }

    private string Written()
    {
        var text = Encoding.UTF8.GetString(_document.Write(out var errors));
        Assert.Empty(errors);
        return text;
    }
}
