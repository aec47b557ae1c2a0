namespace MailProxy.Runtime;

/// <summary>Stores send these names to proxies, in lower case with underscores. So a name must never change.</summary>
public enum StoreWarningCode
{
    /// <summary>Also stands for the codes of newer versions.</summary>
    Other,

    DiskFull,

    /// <summary>New mail is refused, but users can still delete mail.</summary>
    DiskNearlyFull,

    RoomUnknown,

    /// <summary>Nothing is written until the store is restarted.</summary>
    DatabaseFailed,

    /// <summary>Nothing is written until PostgreSQL's synchronous standby has caught up.</summary>
    DatabaseWaits,

    /// <summary>New connections are closed.</summary>
    NoFileDescriptors,

    /// <summary>The other node of a pair cannot take over.</summary>
    NoStandby,

    CertificateEnds,

    MailSetAside,

    ArchiveFails,

    /// <summary>A move has set aside mail that stays until an operator decides.</summary>
    MoveSetAside,
}
