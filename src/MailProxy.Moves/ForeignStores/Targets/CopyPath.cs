namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>Tries the connection by which a Dovecot copies mail. No mail is copied.</summary>
internal static class CopyPath
{
    /// <summary>Returns null if the Dovecot reaches the user's mail at the source, and otherwise the reason.</summary>
    public static async Task<string?> FindProblemAsync(Doveadm target, string user, CopySource from, TimeProvider time, CancellationToken stop)
    {
        var since = time.GetUtcNow();
        try
        {
            var answer = await DeletionGate.TryPathAsync(target, user, from.Destination, DovecotMirror.FirstStallSeconds, stop);
            if (answer.Exit is not (0 or DovecotMirror.RunAgain))
            {
                // It can stall like any pass.
                answer = await DeletionGate.TryPathAsync(target, user, from.Destination, DovecotMirror.FirstStallSeconds, stop);
            }

            if (answer.Exit is 0 or DovecotMirror.RunAgain)
            {
                return null;
            }

            return $"doveadm ended with {answer.Exit}{(await target.ErrorAsync(user, stop, since)).Text}";
        }
        catch (MoveException exception)
        {
            return exception.Message;
        }
    }
}
