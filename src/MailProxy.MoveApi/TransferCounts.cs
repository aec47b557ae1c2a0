namespace MailProxy.MoveApi;

/// <summary>The progress of a conversion, an import or a backup. Another thread may read the numbers to show progress.</summary>
public sealed class TransferCounts
{
    public long Mailboxes { get; set; }

    public long Messages { get; set; }

    public long Octets { get; set; }

    /// <summary>The number of messages that were skipped, because the store already had them.</summary>
    public long Skipped { get; set; }

    /// <summary>The number of mailboxes whose imported messages could not keep their UIDs.</summary>
    public long Renumbered { get; set; }

    /// <summary>The number of messages that were read back and compared with their source.</summary>
    public long Checked { get; set; }

    /// <summary>The number of damaged messages that got the content of a good copy.</summary>
    public long Healed { get; set; }

    /// <summary>The number of older messages whose checksums were recorded.</summary>
    public long Recorded { get; set; }

    /// <summary>The number of users whose mail was restored as an old copy, because they live at another store now.</summary>
    public long OldCopies { get; set; }

    /// <summary>The messages that were passed over.</summary>
    public List<DamagedItem> Damaged { get; } = [];

    public List<SetAsideItem> SetAside { get; } = [];

    public List<string> Problems { get; } = [];

    /// <summary>Notes an item that reports something. Returns false if the item is mail.</summary>
    public bool TryNote(MailItem item)
    {
        switch (item)
        {
            case DamagedItem damaged:
                Damaged.Add(damaged);
                return true;
            case SetAsideItem waiting:
                SetAside.Add(waiting);
                return true;
            case ProblemItem problem:
                Problems.Add(problem.Text);
                return true;
            case ProgressItem { Counts: var own }:
                (Mailboxes, Messages, Octets, Skipped) = (own.Mailboxes, own.Messages, own.Octets, own.Skipped);
                (Renumbered, Healed, Recorded, OldCopies) = (own.Renumbered, own.Healed, own.Recorded, own.OldCopies);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Returns the items from which <see cref="TryNote"/> makes the same counts again.</summary>
    internal IEnumerable<MailItem> ToItems() => [.. Damaged, .. SetAside, .. Problems.Select(text => new ProblemItem(text)), new ProgressItem(Totals())];

    /// <summary>Returns the numbers without the lists, which have no limit.</summary>
    internal TransferCounts Totals()
    {
        var totals = new TransferCounts();
        totals.TryNote(new ProgressItem(this));
        return totals;
    }

    internal void Add(long octets) => (Messages, Octets) = (Messages + 1, Octets + octets);
}
