namespace MailProxy.Moves.ForeignStores.Targets;

/// <summary>
/// Reads a sample of what the passes have copied, at both stores. GUIDs and sizes are right also at a Dovecot that lacks
/// the key or the plugin to read its mail.
/// </summary>
internal sealed class ReadBack(Account source, Account target)
{
    // Attachments may lie apart from their messages, so the sample has a large message. But the user may be on hold.
    private const uint LargestBytes = 4 * 1024 * 1024;

    private Watermarks _checked = new();

    /// <summary>Samples the messages that have come since the last call.</summary>
    /// <exception cref="MoveException">The new store does not return one as the old store does.</exception>
    public async Task RunAsync(Mailbox original, List<Mail> originals, Mailbox copy, List<Mail> copies, CancellationToken stop)
    {
        var fresh = copies.FindAll(mail => mail.Uid >= _checked.Of(mail.Folder));

        // The comparison itself reads all messages that no GUID pairs.
        var sample = Matching.InPlace(Choose(fresh), original, originals)
            .Where(pair => pair.Mail.Message.Guid != 0 && pair.Mail.Message.Guid == pair.Other?.Message.Guid).ToList();
        await Task.WhenAll(
            target.DigestAsync(sample.Select(pair => pair.Mail), stop), source.DigestAsync(sample.Select(pair => pair.Other!), stop));
        foreach (var (mail, other) in sample)
        {
            // The user may have just deleted the original.
            if (mail.Digest == 0 || (other!.Digest != 0 && other.Digest != mail.Digest))
            {
                var fault = mail.Digest == 0 ? "cannot read" : "returns another content for";
                throw new MoveException(
                    $"{target.Node.Id} {fault} its copy of UID {mail.Uid} of {PrintableText.Of(mail.Folder.Path)}. "
                    + "Look for a missing key or plugin in its log")
                {
                    Cause = MoveCauses.Plugin,
                };
            }
        }

        _checked = Watermarks.Of(copy);
    }

    // The last message of the listing, and the largest.
    private static List<Mail> Choose(List<Mail> mail)
    {
        var small = mail.FindAll(one => one.Message.Size <= LargestBytes);
        if (small.Count == 0)
        {
            return [.. mail.OrderBy(one => one.Message.Size).Take(1)];
        }

        return [.. new[] { small.MaxBy(one => one.Message.Size)!, small[^1] }.Distinct()];
    }
}
