using Microsoft.Extensions.Time.Testing;

namespace MailProxy.ForeignStores.Tests.Memory;

/// <summary>Each expected value is what Dovecot 2.3.19 did after the same steps, with mdbox at the source.</summary>
public sealed class DovecotBackupTests
{
    private const string User = "alice@example.org";

    // A step is a backup: "all" (with fullSync), "full" (the same without the folder Kept), or "quick" (without fullSync).
    // Or it is a change at the source (s) or the target (t): +a appends a, -1 expunges UID 1, !1 flags it, ? opens the
    // folder, # deletes it, ^ raises its HIGHESTMODSEQ to 100.
    // A result has the exit codes, and the target's folders with their messages and UIDNEXT. Null means: as with mdbox.
    [Theory]
    [InlineData("s+a s+b full", "0 INBOX(1a 2b >3)")]
    [InlineData("s+a s+b full s-1 s!2 s+c all", "0,0 INBOX(2b! 3c >4)")]
    [InlineData("s+a full t!1 full", "0,0 INBOX(1a >2)")]
    [InlineData("s+a full t+x full", "0,0 INBOX(1a >2)", "0,65 INBOX(>3)")]
    [InlineData("s+a full t+x full full", "0,0,0 INBOX(1a >2)", "0,65,65 INBOX(>3)")]
    [InlineData("s+a full t+x all", "0,0 INBOX(1a >2)", "0,65 INBOX(>3)")]
    [InlineData("s+a full t+x s+b full", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a full t+x s+b full full", "0,75,0 INBOX(1a 2b >3)", "0,65,65 INBOX(>3)")]
    [InlineData("s+a full t+x s+b all", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a full t+x full s+b full", "0,0,0 INBOX(1a 2b >3)", "0,65,65 INBOX(>3)")]
    [InlineData("s+a s+b full t-1 full", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a s+b full t-2 full", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a s+b full t-1 t-2 full", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a s+b full t-2 s+c full", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a t? full", "0 INBOX(1a >2)", "65 INBOX(>1)")]
    [InlineData("s+a t+x full", "0 INBOX(1a >2)", "65 INBOX(>2)")]
    [InlineData("s+a t+x t-1 full", "0 INBOX(1a >2)", "65 INBOX(>2)")]
    [InlineData("s? t+x full", "0 INBOX(>1)", "65 INBOX(>2)")]
    [InlineData("t+x full", "0 INBOX(>1)", "65 INBOX(>2)")]
    [InlineData("s+a s+b:Work t+x:Work full", "0 INBOX(1a >2) Work(1b >2)", "65 INBOX(>1) Work(1x >2)")]
    [InlineData("s+a full t+x:Work full", "0,0 INBOX(1a >2)")]
    [InlineData("s+a s+b:Work full t+x:Work s+c:Work full", "0,75 INBOX(1a >2)")]
    [InlineData("s+a s+b:Work full s#:Work full", "0,0 INBOX(1a >2)")]
    [InlineData("s+a s+b:Work full t#:Work full", "0,0 INBOX(1a >2) Work(1b >2)")]
    [InlineData("s+a full t+x:Kept full", "0,0 INBOX(1a >2) Kept(1x >2)")]
    [InlineData("s+a full t+x:Kept all", "0,0 INBOX(1a >2)")]
    [InlineData("s+a s+b:Kept full", "0 INBOX(1a >2)")]
    [InlineData("s+a full t+x s+b s-2 full", "0,75 INBOX(>1)", "0,65 INBOX(>3)", "0,0 INBOX(1a >3)")]
    [InlineData("s+a full t+x s+b s-2 s+c full", "0,75 INBOX(>1)", "0,65 INBOX(>3)", "0,0 INBOX(1a 3c >4)")]
    [InlineData("s+a s+b full t-2 s-2 full", "0,0 INBOX(1a >3)")]
    [InlineData("s+a full t+b s+b full", "0,75 INBOX(>1)", "0,65 INBOX(>3)", "0,0 INBOX(1a 2b >3)")]
    [InlineData("s+a s+b:Work full t+x:Work full", "0,0 INBOX(1a >2) Work(1b >2)")]
    [InlineData("s+a full s!1 all", "0,0 INBOX(1a! >2)")]
    [InlineData("s+a full t+x s+b s^ t^ all", "0,75 INBOX(>1)", "0,65 INBOX(>3)")]
    [InlineData("s+a full t+x s+b s^ t^ quick", "0,0 INBOX(1a 2x >3)")]
    public void A_backup_does_what_the_real_one_does(string steps, string mdbox, string? maildir = null, string? imapc = null)
    {
        Assert.Equal(mdbox, Play(steps, isMaildir: false, isNative: true));
        Assert.Equal(maildir ?? mdbox, Play(steps, isMaildir: true, isNative: true));
        Assert.Equal(imapc ?? mdbox, Play(steps, isMaildir: false, isNative: false));
    }

    private static string Play(string steps, bool isMaildir, bool isNative)
    {
        using var network = new MemoryNetwork(new FakeTimeProvider());
        var source = new MemoryDovecot(network, "source");
        var target = new MemoryDovecot(network, "target") { IsMaildir = isMaildir };
        var exits = new List<int>();
        foreach (var step in steps.Split(' '))
        {
            if (step is "all" or "full" or "quick")
            {
                var backup = new DovecotBackup(source, target, User, isNative);
                exits.Add(backup.Run(isFull: step != "quick", step == "full" ? ["*Kept"] : []));
            }
            else
            {
                var parts = step[2..].Split(':');
                Change(step[0] == 's' ? source : target, step[1], parts[0], parts.ElementAtOrDefault(1) ?? "INBOX");
            }
        }

        target.Open(User, "INBOX");
        var folders =
            from folder in target.Disk[User].Folders
            let messages = folder.Value.Messages.Select(one => $"{one.Key}{one.Value.Body}{(one.Value.Flags == "" ? "" : "!")} ")
            select $"{folder.Key}({string.Concat(messages)}>{folder.Value.UidNext})";
        return $"{string.Join(',', exits)} {string.Join(' ', folders)}";
    }

    private static void Change(MemoryStore store, char kind, string argument, string folder)
    {
        switch (kind)
        {
            case '+':
                store.Deliver(User, argument, folder);
                break;
            case '-':
                store.Expunge(User, uint.Parse(argument, CultureInfo.InvariantCulture), folder);
                break;
            case '!':
                store.Flag(User, uint.Parse(argument, CultureInfo.InvariantCulture), @"\Seen", folder);
                break;
            case '^':
                store.Disk[User, folder] = store.Disk[User, folder] with { HighestModSeq = 100 };
                break;
            case '#':
                store.Disk.Delete(User, folder);
                break;
            default:
                store.Open(User, folder);
                break;
        }
    }
}
