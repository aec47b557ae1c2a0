namespace MailProxy.Protocols.Smtp;

/// <summary>
/// An extension of LMTP. A store that offers <c>XORCPT</c> takes the RCPT parameter ORCPT (RFC 3461 4.2), although it sends no delivery reports and so must not
/// offer DSN. The parameter has the address that the sender used, which may be UTF-8.
/// <code>
/// RCPT TO:&lt;bob@example.org> ORCPT=rfc822;bob+2Bshop@example.org
/// </code>
/// </summary>
public static class Xorcpt
{
    public const string Name = "XORCPT";

    /// <summary>
    /// A store that offers <c>XORCPT EACH</c> takes one RCPT for each address of a user, stores the message once, and
    /// gives these RCPTs the same answer. If it offers <see cref="Xrepeat"/>, it takes that command's parameters.
    /// </summary>
    public const string Each = "EACH";

    private const string Type = "rfc822;";

    /// <summary>Returns the value of ORCPT for an address. Returns null if the value would be invalid, for example too long.</summary>
    public static string? ValueOf(string address) => Type + Xtext.Encode(address) is var value && DsnParameters.IsOriginalRecipient(value) ? value : null;

    /// <summary>Returns the address in a value of ORCPT, or null if the value has none. The address has no control characters.</summary>
    public static string? AddressOf(string value) =>
        DsnParameters.IsOriginalRecipient(value) && value.StartsWith(Type, StringComparison.OrdinalIgnoreCase)
        && Xtext.TryDecode(value.AsSpan(Type.Length), out var address) ? address : null;
}
