namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>Compares two stores' messages by their contents. UIDs decide nothing.</summary>
internal static class Matching
{
    /// <summary>
    /// Returns the messages for which the second store has no copy of their own. Of three alike, one is returned if that store has
    /// two. Contents are read only of messages that their GUIDs do not pair.
    /// </summary>
    public static async Task<List<Mail>> FindUnpairedAsync(
        Account first, List<Mail> mail, Account second, List<Mail> others, CancellationToken stop)
    {
        (mail, others) = Unpaired(mail, others, one => one.Message.Guid);
        if (mail.Count > 0)
        {
            await Task.WhenAll(first.DigestAsync(mail, stop), second.DigestAsync(others, stop));
        }

        return FindUnpaired(mail, others);
    }

    /// <summary>The same for messages whose digests have been read.</summary>
    public static List<Mail> FindUnpaired(List<Mail> mail, List<Mail> others) => Unpaired(mail, others, one => one.Digest).Mail;

    /// <summary>Returns each message with the one that has its folder and its UID at the other store, or null.</summary>
    /// <param name="others">The messages of <paramref name="mailbox"/>.</param>
    public static IEnumerable<(Mail Mail, Mail? Other)> InPlace(List<Mail> mail, Mailbox mailbox, List<Mail> others)
    {
        var byFolder = others.ToLookup(one => one.Folder.Name);
        foreach (var folder in mail.GroupBy(one => one.Folder.Name))
        {
            var own = folder.First().Folder;
            var other = FolderPlan.CopyOf(own, mailbox);
            var waiting = new Queue<Mail>(other?.UidValidity == own.UidValidity ? byFolder[other.Name] : []);
            foreach (var one in folder)
            {
                while (waiting.Count > 0 && waiting.Peek().Uid < one.Uid)
                {
                    waiting.Dequeue();
                }

                yield return (one, waiting.TryPeek(out var next) && next.Uid == one.Uid ? next : null);
            }
        }
    }

    // Of several alike, those in the same place are paired first. So what remains is the one that came or went.
    private static (List<Mail> Mail, List<Mail> Others) Unpaired(List<Mail> mail, List<Mail> others, Func<Mail, UInt128> idOf)
    {
        (mail, others) = WithoutEqualUids(mail, others, idOf);
        Func<Mail, (UInt128, string)>[] keys = [one => (idOf(one), one.Folder.Path), one => (idOf(one), "")];
        foreach (var keyOf in keys)
        {
            (mail, others) = (Surplus(mail, others, keyOf), Surplus(others, mail, keyOf));
        }

        return (mail, others);
    }

    // This pairs nearly all messages while the user is on hold, so it needs no table of them: each folder is sorted by UID.
    private static (List<Mail> Mail, List<Mail> Others) WithoutEqualUids(List<Mail> mail, List<Mail> others, Func<Mail, UInt128> idOf)
    {
        var folders = others.GroupBy(one => one.Folder.Path).ToDictionary(group => group.Key, group => new Queue<Mail>(group));
        List<Mail> unpaired = [];
        List<Mail> passed = [];
        foreach (var one in mail)
        {
            var waiting = folders.GetValueOrDefault(one.Folder.Path) ?? [];
            while (waiting.Count > 0 && waiting.Peek().Uid < one.Uid)
            {
                passed.Add(waiting.Dequeue());
            }

            if (waiting.TryPeek(out var other) && other.Uid == one.Uid && idOf(one) != 0 && idOf(other) == idOf(one))
            {
                waiting.Dequeue();
            }
            else
            {
                unpaired.Add(one);
            }
        }

        return (unpaired, [.. passed, .. folders.Values.SelectMany(waiting => waiting)]);
    }

    private static List<Mail> Surplus(List<Mail> mail, List<Mail> others, Func<Mail, (UInt128 Id, string)> keyOf)
    {
        var counts = new Dictionary<(UInt128, string), int>(others.Count);
        foreach (var key in others.Select(keyOf).Where(key => key.Id != 0))
        {
            counts[key] = counts.GetValueOrDefault(key) + 1;
        }

        var surplus = new List<Mail>();
        foreach (var one in mail)
        {
            if (counts.GetValueOrDefault(keyOf(one)) > 0)
            {
                counts[keyOf(one)]--;
            }
            else
            {
                surplus.Add(one);
            }
        }

        return surplus;
    }
}
