namespace MailProxy.Operations.Cluster;

/// <summary>Returns one of <see cref="AdminCodes"/> for what a proxy says, also if it is too old to send one.</summary>
internal static class ProxyCodes
{
    public static string Of(AdminRefused login) => login switch
    {
        { Code: { } code } => code,
        { Reason: "bad_credentials" } when OlderPhrases.IsNotAllowed(login.Detail) => AdminCodes.NotAllowed,
        { Reason: "store_tls_failed" } when OlderPhrases.NamesCertificate(login.Detail) => AdminCodes.StoreCertificate,
        _ => AdminCodes.Other,
    };

    public static string Of(AdminHeldBack held) => held switch
    {
        { Code: { } code } => code,
        _ when OlderPhrases.IsAddressBlocked(held.Reason) => AdminCodes.AddressBlocked,
        _ => AdminCodes.Other,
    };

    public static string Of(AdminStoreAddress address) => address switch
    {
        { Code: { } code } => code,
        { Problem: { } problem } when OlderPhrases.NamesCertificate(problem) => AdminCodes.StoreCertificate,
        _ => AdminCodes.Other,
    };
}
