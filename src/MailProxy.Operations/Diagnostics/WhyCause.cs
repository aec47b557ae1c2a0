namespace MailProxy.Operations.Diagnostics;

/// <summary>The reason why a user cannot log in. The names are written to JSON in lower case with underscores.</summary>
internal enum WhyCause
{
    None,

    /// <summary>The typed name has a blank before or after it.</summary>
    Name,

    /// <summary>The directory has no such user, or this cluster does not serve the domain.</summary>
    UnknownUser,

    /// <summary>The name is an alias, with which nobody can log in.</summary>
    Alias,

    Disabled,

    /// <summary>An operator has locked the user.</summary>
    Locked,

    Expired,

    /// <summary>Only nodes without listeners have answered.</summary>
    NoProxy,

    /// <summary>The directory does not answer.</summary>
    DirectoryAway,

    /// <summary>The user is being moved, so logins wait.</summary>
    Held,

    /// <summary>No routing rule gives the user a store that exists and offers the protocol.</summary>
    NoRoute,

    /// <summary>An operator has taken the store offline, or its checks in Consul fail.</summary>
    StoreOffline,

    /// <summary>The proxy cannot connect to the store, or gets no answer.</summary>
    StoreDown,

    /// <summary>The proxy refuses the store's certificate.</summary>
    StoreCertificate,

    /// <summary>Logins are delayed or refused after too many wrong passwords.</summary>
    Throttled,

    WrongPassword,

    /// <summary>The mail program does not use TLS, or its TLS handshake fails.</summary>
    ClientTls,

    /// <summary>The last login was refused for a reason that is not in this list. The sentence for the operator names the reason.</summary>
    Refused,

    /// <summary>The user's store refuses the user, and no other has live mail.</summary>
    RefusedEverywhere,

    /// <summary>The client's address is in the file of blocked networks.</summary>
    NetworkBlocked,
}
