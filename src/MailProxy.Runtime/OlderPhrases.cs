namespace MailProxy.Runtime;

/// <summary>
/// Reads the words of nodes up to commit e2ebe377, which send no codes. No other class may search the words of a node.
/// These phrases are released, so they do not follow when a message is reworded.
/// </summary>
public static class OlderPhrases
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

    public static bool IsStoreBusy(string refusal) => refusal.Contains("(Moves:MaxPulls)", StringComparison.Ordinal);

    public static bool IsNotAllowed(string refusal) => refusal.StartsWith("not allowed", StringComparison.Ordinal);

    public static bool IsAddressBlocked(string reason) => reason == "too many wrong passwords from this address";

    public static bool NamesCertificate(string problem) => problem.Contains("certificate", StringComparison.OrdinalIgnoreCase);
}
