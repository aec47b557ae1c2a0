namespace MailProxy.Operations.Admin;

/// <summary>What a client of the admin API may do. A later member may do more.</summary>
public enum AdminRole
{
    /// <summary>Read-only access to everything.</summary>
    Reader,

    /// <summary>Also searches mail, locks, unlocks, unblocks and ends sessions.</summary>
    Support,

    Operator,
}
