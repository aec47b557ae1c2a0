namespace MailProxy.Proxy.Tests.Soak;

/// <summary>What one client of the soak test does with its connection.</summary>
internal enum SoakAct
{
    /// <summary>Connects and closes.</summary>
    LeaveAtOnce,

    /// <summary>Closes in the middle of a ClientHello.</summary>
    LeaveInHello,

    /// <summary>Closes in the middle of a login command, or before its answer.</summary>
    LeaveInLogin,

    /// <summary>Logs in with a wrong password.</summary>
    FailLogin,

    /// <summary>Logs in, sends commands, and closes cleanly.</summary>
    Speak,

    /// <summary>Closes its sending side and reads to the end.</summary>
    HalfClose,

    /// <summary>Downloads something large completely.</summary>
    Get,

    /// <summary>Closes during a download, reading or not.</summary>
    LeaveInGet,

    /// <summary>Uploads something large completely.</summary>
    Put,

    /// <summary>Closes during an upload.</summary>
    LeaveInPut,

    /// <summary>The store closes during a download.</summary>
    StoreLeaves,

    /// <summary>Uploads to a store that stops reading and later closes the connection.</summary>
    Stuck,

    /// <summary>Stays idle until its user moves to another store.</summary>
    Moved,
}
