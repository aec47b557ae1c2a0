namespace MailProxy.Store.Engine.Transfer;

/// <summary>How far a conversion, an import or a backup has come. Another thread may read the numbers to show progress.</summary>
public sealed class TransferCounts
{
    public long Mailboxes { get; set; }

    public long Messages { get; set; }

    public long Octets { get; set; }

    /// <summary>Messages that were left out, because they were there already.</summary>
    public long Skipped { get; set; }

    /// <summary>Mailboxes that got messages, but could not take over their UIDs.</summary>
    public long Renumbered { get; set; }

    /// <summary>Messages that were read back and compared with their source.</summary>
    public long Checked { get; set; }

    internal void Add(long octets) => (Messages, Octets) = (Messages + 1, Octets + octets);
}
