namespace MailProxy.Directory;

/// <summary>The form in which a directory has found an address. They are tried in this order, as in Postfix.</summary>
public enum AddressMatch
{
    /// <summary><c>user+detail@domain</c></summary>
    Whole,

    /// <summary><c>user@domain</c></summary>
    WithoutDetail,

    /// <summary><c>@domain</c></summary>
    CatchAll,
}
