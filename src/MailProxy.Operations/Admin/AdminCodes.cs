namespace MailProxy.Operations.Admin;

/// <summary>
/// The codes beside the texts of <see cref="AdminUser"/>. They are strings, so that a command can read the answer of a
/// proxy that knows more codes.
/// </summary>
public static class AdminCodes
{
    public const string Other = "other";

    /// <summary>A rule of the directory forbids the login, whatever the password is.</summary>
    public const string NotAllowed = "not_allowed";

    /// <summary>The directory had no user with this name.</summary>
    public const string UnknownUser = "unknown_user";

    /// <summary>The directory had disabled the account.</summary>
    public const string Disabled = "disabled";

    /// <summary>The store had refused the account. Only a login shows whether it still does.</summary>
    public const string RefusedByStore = "refused_by_store";

    /// <summary>The proxy refuses the store's certificate.</summary>
    public const string StoreCertificate = "store_certificate";

    /// <summary>The client's address is blocked for all users.</summary>
    public const string AddressBlocked = "address_blocked";
}
