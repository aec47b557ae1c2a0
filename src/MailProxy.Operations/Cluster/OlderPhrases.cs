namespace MailProxy.Operations.Cluster;

/// <summary>
/// Finds the codes for what nodes up to commit e2ebe377 say, which send only texts. No other class may search the words of a
/// node. These phrases are released, so they do not follow when a message is reworded.
/// </summary>
internal static class OlderPhrases
{
    // The first match counts: a full disk also says that nothing can be changed.
    private static readonly (string Phrase, StoreWarningCode Code)[] OfStores =
    [
        ("disk is full", StoreWarningCode.DiskFull),
        ("disk is nearly full", StoreWarningCode.DiskNearlyFull),
        ("The store's database failed", StoreWarningCode.DatabaseFailed),
        ("nothing can be changed", StoreWarningCode.DatabaseWaits),
        ("New connections are closed", StoreWarningCode.NoFileDescriptors),
        ("No standby", StoreWarningCode.NoStandby),
        ("The other node", StoreWarningCode.NoStandby),
        (" ends in ", StoreWarningCode.CertificateEnds),
        (" expired at ", StoreWarningCode.CertificateEnds),
    ];

    public static StoreWarningCode CodeOf(StoreWarning warning) => warning.Code ?? OfStores
        .Where(row => warning.Text.Contains(row.Phrase, StringComparison.Ordinal))
        .Select(row => row.Code)
        .FirstOrDefault(StoreWarningCode.Other);

    public static string CodeOf(AdminRefused login) => login switch
    {
        { Code: { } code } => code,
        { Reason: "bad_credentials" } when login.Detail.StartsWith("not allowed", StringComparison.Ordinal) => AdminCodes.NotAllowed,
        { Reason: "store_tls_failed" } when NamesCertificate(login.Detail) => AdminCodes.StoreCertificate,
        _ => AdminCodes.Other,
    };

    public static string CodeOf(AdminHeldBack held) => held switch
    {
        { Code: { } code } => code,
        { Reason: "too many wrong passwords from this address" } => AdminCodes.AddressBlocked,
        _ => AdminCodes.Other,
    };

    public static string CodeOf(AdminStoreAddress address) => address switch
    {
        { Code: { } code } => code,
        { Problem: { } problem } when NamesCertificate(problem) => AdminCodes.StoreCertificate,
        _ => AdminCodes.Other,
    };

    private static bool NamesCertificate(string problem) => problem.Contains("certificate", StringComparison.OrdinalIgnoreCase);
}
