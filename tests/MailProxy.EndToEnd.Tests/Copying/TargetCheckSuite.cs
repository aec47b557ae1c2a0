using Xunit;
using static MailProxy.EndToEnd.Tests.Copying.MovingDovecots;

namespace MailProxy.EndToEnd.Tests.Copying;

/// <summary>The check of the new store, with real Dovecots and a copy command that would delete foreign mail.</summary>
public abstract class TargetCheckSuite(MovingDovecots cluster)
{
    [Fact]
    public async Task Foreign_mail_in_any_folder_is_named_and_the_command_is_not_run()
    {
        Require();
        var user = cluster.TakeUser();
        await SaveAsync(cluster.First, user, "INBOX", "old-1", "old-2", "old-3");
        await DoveadmAsync(cluster.First, "expunge", "-u", user, "mailbox", "INBOX", "uid", "2");
        await SaveAsync(cluster.Second, user, "INBOX", "new-1", "new-2");
        await DoveadmAsync(cluster.Second, "mailbox", "create", "-u", user, "My \"work\"");
        await SaveAsync(cluster.Second, user, "My \"work\"", "new-3");
        await cluster.GiveSameValidityAsync(user);
        var before = await MailAsync(cluster.Second, user);

        var output = await cluster.MoveAsync(1, user, "store-2", cluster.Mirror);

        Assert.Contains("2 in INBOX", output, StringComparison.Ordinal);
        Assert.Contains("1 in My \"work\"", output, StringComparison.Ordinal);
        Assert.DoesNotContain("on hold", output, StringComparison.Ordinal);
        Assert.Equal(3, before.Length);
        Assert.Equal(before, await MailAsync(cluster.Second, user));
    }

    [Fact]
    public async Task The_check_creates_no_inbox_that_would_stop_a_mirror_and_a_delivery_into_the_copy_is_found()
    {
        Require();
        var user = cluster.TakeUser();
        await SaveAsync(cluster.First, user, "INBOX", "old-1");
        var failed = await cluster.MoveAsync(1, user, "store-2", "false");
        Assert.Contains("Mail that was copied to store-2 was not deleted there.", failed, StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", failed, StringComparison.Ordinal);
        Assert.Empty(await DoveadmAsync(cluster.Second, "mailbox", "list", "-s", "-u", user));

        (await cluster.CopyAsync(cluster.Mirror, user)).Expect(0);

        await SaveAsync(cluster.First, user, "INBOX", "old-2");
        await SaveAsync(cluster.Second, user, "INBOX", "new-2", "new-3");
        Assert.Contains("2 in INBOX", await cluster.MoveAsync(1, user, "store-2", cluster.Mirror), StringComparison.Ordinal);
        Assert.Equal(["INBOX 1 old-1", "INBOX 2 new-2", "INBOX 3 new-3"], await MailAsync(cluster.Second, user));
    }

    [Fact]
    public async Task The_documented_script_moves_a_user_who_has_worked_since_the_copy_in_advance_and_does_nothing_afterwards()
    {
        Require();
        var user = cluster.TakeUser();
        await DoveadmAsync(cluster.Second, "mailbox", "status", "-u", user, "messages", "INBOX");
        await DoveadmAsync(cluster.First, "mailbox", "create", "-s", "-u", user, "Work");
        await SaveAsync(cluster.First, user, "INBOX", "one", "two", "three");
        await SaveAsync(cluster.First, user, "Work", "four", "five");
        (await cluster.CopyAsync(cluster.Script, user)).Expect(0);
        await DoveadmAsync(cluster.First, "move", "-u", user, "Work", "mailbox", "INBOX", "uid", "1");
        await DoveadmAsync(cluster.First, "expunge", "-u", user, "mailbox", "INBOX", "uid", "3");
        await DoveadmAsync(cluster.First, "expunge", "-u", user, "mailbox", "Work", "uid", "1");
        await DoveadmAsync(cluster.First, "mailbox", "rename", "-u", user, "Work", "Done");
        await DoveadmAsync(cluster.First, "mailbox", "subscribe", "-u", user, "INBOX");

        var output = await cluster.MoveAsync(0, user, "store-2", cluster.Script, "--purge", "--timeout", "170");

        Assert.Equal(["Done 2 five", "Done 3 one", "INBOX 2 two"], await MailAsync(cluster.Second, user));
        Assert.Contains("INBOX", await DoveadmAsync(cluster.Second, "mailbox", "list", "-s", "-u", user), StringComparison.Ordinal);
        string[] status = ["mailbox", "status", "-u", user, "uidvalidity uidnext", "INBOX"];
        Assert.Equal(await DoveadmAsync(cluster.First, status), await DoveadmAsync(cluster.Second, status));
        Assert.Contains("the old copy stays at store-1", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("Warning|deleting|copying from", output);
        await SaveAsync(cluster.Second, user, "INBOX", "six");
        Assert.Contains("Nothing was copied", (await cluster.CopyAsync(cluster.Script, user)).Expect(1).Errors, StringComparison.Ordinal);
        Assert.Contains("INBOX 4 six", await MailAsync(cluster.Second, user));
    }
}
