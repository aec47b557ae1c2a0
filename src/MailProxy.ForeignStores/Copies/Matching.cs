namespace MailProxy.ForeignStores.Copies;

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

    // Of several alike, those in the same place are paired first. So what remains is the one that came or went.
    private static (List<Mail> Mail, List<Mail> Others) Unpaired(List<Mail> mail, List<Mail> others, Func<Mail, UInt128> idOf)
    {
        Func<Mail, (UInt128, string, uint)>[] keys =
        [
            one => (idOf(one), one.Folder.Path, one.Uid),
            one => (idOf(one), one.Folder.Path, 0),
            one => (idOf(one), "", 0),
        ];
        foreach (var keyOf in keys)
        {
            (mail, others) = (Surplus(mail, others, keyOf), Surplus(others, mail, keyOf));
        }

        return (mail, others);
    }

    private static List<Mail> Surplus(List<Mail> mail, List<Mail> others, Func<Mail, (UInt128 Id, string, uint)> keyOf)
    {
        var counts = new Dictionary<(UInt128, string, uint), int>(others.Count);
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
