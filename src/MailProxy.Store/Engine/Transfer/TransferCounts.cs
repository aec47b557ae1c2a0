namespace MailProxy.Store.Engine.Transfer;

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

    internal void Add(long octets) => (Messages, Octets) = (Messages + 1, Octets + octets);
}
