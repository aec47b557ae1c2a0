using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Planning;
using MailProxy.Store.Sieve;

namespace MailProxy.Moves.Tests;

public sealed class FolderPlanTests
{
    private static readonly Naming Courier = new("INBOX.", '.');
    private static readonly Naming Slashes = new("", '/');
    private static readonly SieveTools Sieve = new(ScriptCheck.ProblemOf, ScriptFolders.Rename);

    [Theory]
    [InlineData("Push", "INBOX.Work.2019", "Work/2019")]
    [InlineData("Push", "INBOX.Inbox", "INBOX/Inbox")]
    [InlineData("Push", "INBOX.a/b", "a_b")]
    [InlineData("Dsync", "INBOX.Work.2019", "INBOX/Work/2019")]
    [InlineData("Imapc", "INBOX.Work.2019", "Work/2019")]
    [InlineData("Imapc", "inbox", "inbox")]
    public void A_folder_has_one_name_at_the_new_store_and_is_found_there(string way, string name, string expected)
    {
        var source = MailboxOf(Courier, "INBOX.Other", name);

        Assert.Equal(expected, new FolderPlan(source, Slashes, Enum.Parse<CopyWay>(way)).NameOf(name));
        Assert.Equal(expected, FolderPlan.CopyOf(source.Folders[1], MailboxOf(Slashes, "Other", expected))?.Name);
    }

    [Fact]
    public void A_replaced_dot_is_not_taken_for_another_character() =>
        Assert.Equal("a_b", FolderPlan.CopyOf(MailboxOf(Slashes, "a.b").Folders[0], MailboxOf(Slashes, "a-b", "a_b"))?.Name);

    [Fact]
    public void What_the_new_store_cannot_have_is_refused()
    {
        Assert.Contains("'a.b' and 'a_b' would both become 'a_b'", RefusalOf(new(MailboxOf(Slashes, "a.b", "a_b"), new("", '.'), CopyWay.Dsync)));
        Assert.Contains("'INBOX.a/b' and 'INBOX.a_b'", RefusalOf(new(MailboxOf(Courier, "INBOX.a/b", "INBOX.a_b"), Slashes, CopyWay.Push)));
        Assert.Contains("has the prefix 'INBOX.'", RefusalOf(new(MailboxOf(Slashes, "Sent"), Courier, CopyWay.Dsync)));
        Assert.Contains("a part of the INBOX", RefusalOf(new(MailboxOf(Courier, "INBOX.Inbox"), Slashes, CopyWay.Imapc)));
    }

    [Fact]
    public void Other_peoples_folders_are_left_out_under_the_names_of_both_stores()
    {
        var source = MailboxOf(Slashes) with { Foreign = ["Other Users/"], Others = ["Other Users/bob/Team"] };

        Assert.Contains("Other Users.*", new FolderPlan(source, new("", '.'), CopyWay.Imapc).ExcludedMasks());
    }

    [Fact]
    public void A_public_folder_does_not_hide_one_of_the_user_that_gets_its_name()
    {
        var source = MailboxOf(Courier, "INBOX.Archive") with { Foreign = [""], Others = ["Archive", "News"] };

        Assert.Equal(["News"], new FolderPlan(source, Slashes, CopyWay.Imapc).ExcludedMasks());
    }

    [Theory]
    [InlineData("fileinto :copy :flags ['INBOX.x'] 'INBOX.Sent';", "fileinto :copy :flags ['INBOX.x'] 'Sent';")]
    [InlineData("if mailboxexists ['INBOX.a', 'INBOX.b.c'] { fileinto :create 'INBOX.new'; }", "if mailboxexists ['a', 'b/c'] { fileinto :create 'new'; }")]
    [InlineData("vacation :fcc 'INBOX.Sent' 'INBOX.Sent';", "vacation :fcc 'Sent' 'INBOX.Sent';")]
    [InlineData("# fileinto 'INBOX.a';\nfileinto 'INBOX.say \\'no\\'';", "# fileinto 'INBOX.a';\r\nfileinto 'say \\'no\\'';")]
    [InlineData("fileinto 'Inbox.low'; fileinto 'inbox.Entw&APw-rfe';", "fileinto 'low'; fileinto 'Entwürfe';")]
    [InlineData("fileinto 'INBOX.Entw&APw-rfe';", "fileinto 'Entwürfe';")]
    public void A_script_gets_the_new_names_and_its_original_stays(string before, string after)
    {
        var scripts = Follow(before).Wanted;

        Assert.Equal(("main", after.Replace('\'', '"')), (scripts.Active, scripts.Find("main")!.Text));
        Assert.Equal(before.Replace('\'', '"'), scripts.Find("main-before-move")!.Text);
    }

    [Theory]
    [InlineData("fileinto 'INBOX';\nif header :is 'To' 'INBOX.a' { keep; }", 0)]
    [InlineData("fileinto 'INBOX.a' 'never ends", 0)]
    [InlineData("fileinto 'INBOX.${list}';", 1)]
    public void Another_script_stays_as_it_is(string text, int unknownRules)
    {
        var plan = Follow(text);

        Assert.Equal((text.Replace('\'', '"'), unknownRules), (Assert.Single(plan.Wanted.All).Text, plan.Unknown.Count));
    }

    [Fact]
    public void Any_script_is_the_same_after_a_renaming_and_its_reverse()
    {
        string[] words = ["fileinto", "mailboxexists", ":fcc", ":copy", "\"a\"", "\"b\\\"\"", "\"", ";", "[", "]", ",", "{", "}", "# x\r\n", "/* y */", "\r\n"];
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            var script = string.Join(' ', random.GetItems(words, random.Next(12)));
            var renamed = ScriptFolders.Rename(script, (name, _) => name is "a" or "b\"" ? $"\\{name}" : name);

            Assert.Equal(script, ScriptFolders.Rename(renamed, (name, _) => name is "\\a" or "\\b\"" ? name[1..] : name));
        }
    }

    private static ScriptPlan Follow(string text) => new(
        new([new("main", Encoding.UTF8.GetBytes(text.Replace('\'', '"')))], "main"),
        new(MailboxOf(Courier, "INBOX.Entwürfe"), Slashes, CopyWay.Push), copy: null, Sieve);

    private static string RefusalOf(FolderPlan plan) => Assert.Throws<MoveException>(() => plan.RequireFit("new")).Message;

    private static Mailbox MailboxOf(Naming naming, params string[] names) => new(
        naming.Prefix, naming.Separator,
        [.. names.Select(name => new Folder(Folder.Encode(name), naming.PathOf(name), 7, 1, 0, []) { FullPath = naming.FullPathOf(name) })], [], []);
}
