namespace MailProxy.Directory.Providers.OAuth;

/// <summary>
/// In Entra ID, each tenant has its own issuer, but all tenants share a single set of keys. In the discovery document and in the settings, the issuer is
/// written as <c>https://login.microsoftonline.com/{tenantid}/v2.0</c>. In a token, the issuer has the tenant's id in place of <c>{tenantid}</c>.
/// </summary>
internal static partial class TenantIssuer
{
    /// <summary>The placeholder for the tenant's id in an issuer's name.</summary>
    public const string Place = "{tenantid}";

    // In URLs of Entra ID, this word in place of a tenant's id means all tenants.
    private const string Everybody = "common";

    public static bool IsTemplate(string issuer) => issuer.Contains(Place, StringComparison.Ordinal);

    /// <summary>Returns the issuer URL that stands for all tenants. The discovery document is found below this URL.</summary>
    public static string ForAll(string issuer) => issuer.Replace(Place, Everybody, StringComparison.Ordinal);

    /// <summary>
    /// Returns true if a discovery document belongs to the configured issuer. The document must name this issuer, or have <c>{tenantid}</c> in place of the
    /// tenant's id.
    /// </summary>
    public static bool IsNamed(string? named, string issuer) =>
        named == issuer || (named is not null && TenantOf(issuer) is { } tenant && named.Replace(Place, tenant, StringComparison.Ordinal) == issuer);

    /// <summary>Returns true if a token is from the configured issuer. If the settings list tenants, the token must be from one of them.</summary>
    public static bool Is(TokenClaims claims, OAuthOptions options) => claims.Text("iss") is { } said
        && (said == options.Issuer
            || (IsTemplate(options.Issuer) && claims.Text("tid") is { } tenant && options.Tenants.Contains(tenant, StringComparer.OrdinalIgnoreCase)
                && said == options.Issuer.Replace(Place, tenant, StringComparison.Ordinal)));

    /// <summary>
    /// Returns true if a key is valid for tokens of this issuer. All tenants share one set of keys, but some of the keys are valid for only one tenant.
    /// </summary>
    /// <param name="named">The issuer to which the key belongs, or null if the key names none.</param>
    public static bool MaySign(string? named, string? issuer) =>
        named is null || TenantOf(named) is not { } owner || issuer is null || TenantOf(issuer) is not { } tenant
            || owner.Equals(tenant, StringComparison.OrdinalIgnoreCase);

    private static string? TenantOf(string issuer) => Tenant().Match(issuer) is { Success: true } found ? found.Value : null;

    [GeneratedRegex("(?<=/)[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(?=/|$)")]
    private static partial Regex Tenant();
}
