using System.ComponentModel.DataAnnotations;

namespace MailProxy.Store.Pairs;

/// <summary>Settings of a store that runs on two nodes (docs/store-standby.md).</summary>
public sealed class PairOptions
{
    /// <summary>
    /// none: this node is the whole store. first: the node that has the mail, and serves at the beginning. second: the node that begins as the standby. Both
    /// have the same Node:Name. After a takeover, leave the settings as they are.
    /// </summary>
    public PairRole Role { get; set; }

    /// <summary>Port at Node:Address on which the serving node sends its changes to the standby. The engine database does not use it.</summary>
    [Range(1, 65_535)]
    public int Port { get; set; } = 7_024;
}

public enum PairRole
{
    None,
    First,
    Second,
}
