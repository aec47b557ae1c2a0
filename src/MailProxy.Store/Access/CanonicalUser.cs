namespace MailProxy.Store.Access;

/// <summary>
/// Turns a user name into the form that the store uses: <c>local@domain</c> in lower case (RFC 5321). A valid name has no control characters.
/// </summary>
internal static class CanonicalUser
{
    /// <summary>Returns false if the name is invalid. Do not log an invalid name, because it may contain control characters.</summary>
    public static bool TryParse(ReadOnlySpan<byte> name, out string user)
    {
        var isMailbox = SmtpPath.TryParseMailbox(name, out var address) == ReadStatus.Done;
        user = isMailbox ? address.ToLowerInvariant() : "";
        return isMailbox;
    }

    public static bool TryParse(string name, out string user) => TryParse(Encoding.UTF8.GetBytes(name), out user);

    /// <exception cref="StoreFaultException">The name is invalid.</exception>
    public static string Require(string name) =>
        TryParse(name, out var user) ? user : throw new StoreFaultException(StoreFaultKind.Limit, "A user's name has the form local@domain.");
}
