using MailProxy.Moves.Room;

namespace MailProxy.Operations.Status;

/// <summary>Words that a store has lost most of its mail, for <c>status</c> and for the commands that count.</summary>
internal static class MailLosses
{
    /// <param name="command">The one that has counted, without <c>mailproxy</c>.</param>
    public static Finding? Find(string store, MailCount? count, string command) => count?.DescribeLoss() is not { } loss ? null
        : ProblemKinds.StoreLostMail.At(store, $"{loss}. If that is right, run: mailproxy {command} --accept-loss", count.LostAt);

    public static string SentenceOf(Finding loss) => $"{loss.Subject} has lost most of its mail, or lacks its volume: {loss.Detail}";
}
