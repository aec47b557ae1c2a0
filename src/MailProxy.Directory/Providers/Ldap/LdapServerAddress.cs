namespace MailProxy.Directory.Providers.Ldap;

/// <summary>The address of an LDAP server, from a URL such as <c>ldaps://host:636</c>. Further parts of an LDAP URL (RFC 4516) are not allowed.</summary>
/// <param name="Host">A host name or an IP address, with brackets around IPv6.</param>
/// <param name="Port">The port. The default is 636 with TLS and 389 without TLS.</param>
internal sealed record LdapServerAddress(string Host, int Port, bool IsTls)
{
    /// <summary>True if the server is on this machine. Passwords then never cross a network, even if TLS is off.</summary>
    public bool IsLoopback { get; private init; }

    public override string ToString() => $"{(IsTls ? "ldaps" : "ldap")}://{Host}:{Port}";

    public static bool TryParse(string url, [NotNullWhen(true)] out LdapServerAddress? address)
    {
        address = null;
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme is not ("ldap" or "ldaps") || uri.Host.Length == 0
            || uri.AbsolutePath.Trim('/').Length > 0 || uri.Query.Length > 0 || uri.Fragment.Length > 0 || uri.UserInfo.Length > 0)
        {
            return false;
        }

        var isTls = uri.Scheme == "ldaps";
        address = new LdapServerAddress(uri.Host, uri.Port > 0 ? uri.Port : isTls ? 636 : 389, isTls) { IsLoopback = uri.IsLoopback };
        return true;
    }
}
