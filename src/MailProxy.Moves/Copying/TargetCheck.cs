namespace MailProxy.Moves.Copying;

/// <summary>
/// Looks at the new store before a copy command runs. Many such commands make the new store a mirror of the old one, and so delete the mail that only the new
/// store has.
/// </summary>
internal sealed class TargetCheck(
    MoveRecord move, Func<CancellationToken, Task<ImapMailReader>> logInAtSource, Func<CancellationToken, Task<ImapMailReader>> logInAtTarget)
{
    // A message takes about 100 bytes of memory during the comparison.
    private const int MaxMessages = 5_000_000;

    /// <returns>A warning if a store did not let the check log in, otherwise null.</returns>
    /// <exception cref="MoveException">The new store has mail that never came from the old one, or a store's mail could not be read.</exception>
    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        var (target, problem) = await TryReadAsync(logInAtTarget, move.To, isTarget: true, cancellationToken);
        if (target is null)
        {
            return $"{move.To} was not checked for mail of {move.User} that the copy command could delete. The login failed: {problem}";
        }

        var count = target.Sum(folder => folder.Messages.Count);
        if (count == 0)
        {
            return null;
        }

        (var source, problem) = await TryReadAsync(logInAtSource, move.From, isTarget: false, cancellationToken);
        if (source is null)
        {
            return $"{move.To} has {count} messages of {move.User}, which the copy command could delete. Whether they came from {move.From} was not checked. "
                + $"The login there failed: {problem}";
        }

        var foreign = ForeignMail.Find(source, target, !source.Exists(folder => folder.Name.EndsWith(ForeignMail.OldCopyMark, StringComparison.Ordinal)));
        return foreign.Count == 0 ? null : throw new MoveException(
            $"{ForeignMail.Describe(foreign, move.User, move.From, move.To)}. "
            + $"The copy command could delete it, and was not run. Look at that mail, bring what is needed to {move.From}, and remove it from {move.To} (docs/moving-users.md)");
    }

    private async Task<(List<MailFolder>? Folders, string Problem)> TryReadAsync(
        Func<CancellationToken, Task<ImapMailReader>> logIn, string store, bool isTarget, CancellationToken cancellationToken)
    {
        ImapMailReader reader;
        try
        {
            reader = await logIn(cancellationToken);
        }
        catch (MoveException exception)
        {
            return (null, exception.Message);
        }

        await using (reader)
        {
            try
            {
                return (await ReadAsync(reader, isTarget, cancellationToken), "");
            }
            catch (MoveException exception)
            {
                throw new MoveException(
                    $"The mail of {move.User} at {store} could not be read: {exception.Message}. The copy command was not run. Repair this, then move the user again",
                    exception);
            }
        }
    }

    private async Task<List<MailFolder>> ReadAsync(ImapMailReader reader, bool isTarget, CancellationToken cancellationToken)
    {
        // Reading would create the INBOX with an id of its own. With Maildir, 'doveadm backup' then fails for good, because it cannot replace an INBOX.
        var skipsInbox = isTarget && await reader.LacksInboxAsync(() => IsInboxWantedAsync(cancellationToken), cancellationToken);
        var folders = new List<MailFolder>();
        var count = 0;
        foreach (var name in await reader.ListAsync(cancellationToken))
        {
            if (!(skipsInbox && name == "INBOX") && await reader.ReadAsync(name, cancellationToken) is { } folder)
            {
                folders.Add(folder);
                count += folder.Messages.Count;
            }

            if (count > MaxMessages)
            {
                throw new MoveException($"it has more than {MaxMessages} messages");
            }
        }

        return folders;
    }

    // A copy command that merges takes the newer of two changes. Ending the subscription at the new store would then end the user's own subscription.
    private async Task<bool> IsInboxWantedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var source = await logInAtSource(cancellationToken);
            return await source.IsInboxSubscribedAsync(cancellationToken);
        }
        catch (MoveException)
        {
            return true;
        }
    }
}
