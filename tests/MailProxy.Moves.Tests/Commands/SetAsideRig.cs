using MailProxy.Moves.OldCopies;
using MailProxy.Operations.Status;

namespace MailProxy.Moves.Tests.Commands;

internal static class SetAsideRig
{
    /// <summary>Sets one message of the store "new" aside on this machine.</summary>
    public static async Task<SetAsideFile> SetAsideAsync(
        this MoveRig rig, string body, string cause = SetAsideCauses.Unexplained, string user = MoveRig.Alice)
    {
        await using var context = rig.Open();
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(MemoryStore.ContentOf(body)));
        MailItem[] items =
        [
            new MailboxItem(user, "INBOX", default, 1, 2),
            new MessageItem(1, default, [], rig.Clock.GetUtcNow()) { Content = content },
        ];
        return (await new LocalSetAside(context).WriteAsync(user, "new", cause, items.ToAsyncEnumerable(), RigCommands.Stop))!;
    }

    public static async Task<ClusterProblem?> ProblemAsync(this MoveRig rig, string kind) =>
        (await rig.AskAsync(new StatusRequest())).Problems.SingleOrDefault(problem => problem.Kind == kind);
}
