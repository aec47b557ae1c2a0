using Microsoft.Extensions.Time.Testing;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>Each expected value is what Dovecot 2.3.19 did after the same steps, with mdbox at the source.</summary>
public sealed class DovecotSyncTests
{
    private const string User = "alice@example.org";

    // A step is a sync: "all", or "full" (without the folder Kept). Or it is a change at the source (s) or the target (t):
    // +a appends a, -1 expunges UID 1, !1 flags it, ? opens the folder, # deletes it, > renames it to Done.
    // A result has the exit codes, and the target's folders with their messages and UIDNEXT. Maildir has the same as mdbox.
    [Theory]
    [InlineData("s+a s+b all", "0 INBOX(1a 2b >3)")]
    [InlineData("s+a s+b all s-1 s!2 s+c all", "0,0 INBOX(2b! 3c >4)")]
    [InlineData("s+a s+b all s-2 all", "0,0 INBOX(1a >3)", "0,0 INBOX(1a 3b >4)")]
    [InlineData("s+a s+b all s-2 s+c all", "0,0 INBOX(1a 3c >4)", "0,0 INBOX(1a 3c 4b >5)")]
    [InlineData("s+a all t!1 all", "0,0 INBOX(1a! >2)")]
    [InlineData("s+a all s!1 all", "0,0 INBOX(1a! >2)")]
    [InlineData("s+a all t+x all", "0,0 INBOX(1a 2x >3)")]
    [InlineData("s+a all t+x s+b all", "0,0 INBOX(1a 3x 4b >5)")]
    [InlineData("s+a s+b all t-1 all", "0,0 INBOX(2b >3)")]
    [InlineData("s+a s+b all t-2 all", "0,0 INBOX(1a >3)", "0,0 INBOX(1a 3b >4)")]
    [InlineData("s+a s+b all t-2 s+c all", "0,0 INBOX(1a 3c >4)", "0,0 INBOX(1a 3c 4b >5)")]
    [InlineData("s+a t? all", "0 INBOX(1a >2)")]
    [InlineData("s+a s+b t+x all", "0 INBOX(2b 3x 4a >5)")]
    [InlineData("s+a all t+x:Work all", "0,0 INBOX(1a >2) Work(1x >2)")]
    [InlineData("s+a s+b:Work all s#:Work all", "0,0 INBOX(1a >2)", "0,0 INBOX(1a >2) Work(1b >2)")]
    [InlineData("s+a s+b:Work all t#:Work all", "0,0 INBOX(1a >2)")]
    [InlineData("s+a s+b:Work all s>:Work all", "0,0 Done(1b >2) INBOX(1a >2)", "0,0 Done(1b >2) INBOX(1a >2) Work(1b >2)")]
    [InlineData("s+a s+b:Kept full", "0 INBOX(1a >2)")]
    public void A_sync_does_what_the_real_one_does(string steps, string dsync, string? imapc = null)
    {
        Assert.Equal(dsync, Play(steps, isNative: true));
        Assert.Equal(imapc ?? dsync, Play(steps, isNative: false));
    }

    private static string Play(string steps, bool isNative)
    {
        using var network = new MemoryNetwork(new FakeTimeProvider());
        var source = new MemoryDovecot(network, "source");
        var target = new MemoryDovecot(network, "target");
        var exits = new List<int>();
        foreach (var step in steps.Split(' '))
        {
            if (step is "all" or "full")
            {
                exits.Add(new DovecotSync(source, target, User, isNative).Run(step == "full" ? ["*Kept"] : []));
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
            case '>':
                store.Disk[User, "Done"] = store.Disk[User, folder];
                store.Disk.Delete(User, folder);
                break;
            case '#':
                store.Disk.DeleteAndLog(User, folder);
                break;
            default:
                store.Open(User, folder);
                break;
        }
    }
}
