using System.Security.Cryptography.X509Certificates;

namespace MailProxy.Setup;

/// <summary>
/// Makes the configuration of MailProxy's own store (the reference store). Also makes the certificates with which store and proxy authenticate each other.
/// </summary>
internal static class ReferenceStoreSetup
{
    /// <summary>The files that the store's machine needs.</summary>
    public static readonly string[] Files = [SetupFolder.Store, "store.crt", "store.key", "internal-ca.pem"];

    // The certificates cannot be renewed, because the CA's key is not kept. They are therefore valid for 20 years.
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(20 * 365);

    // If the store runs on the proxy's machine, the proxy takes the standard ports. The store's ports are then higher by this offset.
    private const int LocalOffset = 10_000;

    public static StoreSetup Make(InitAnswers answers, SetupFolder folder)
    {
        var (from, address) = (DateTimeOffset.UtcNow.AddDays(-1), answers.StoreAddress);
        var issuer = CertificateIssuer.Create("MailProxy internal CA", from, from + Lifetime);
        var isNumber = IPAddress.TryParse(address, out var number);
        folder.Add("internal-ca.pem", issuer.Root.ExportCertificatePem() + "\n");
        Add(folder, "store", issuer.IssueServer("store-1", isNumber ? [] : [address], isNumber ? [number!] : [], from, from + Lifetime));
        Add(folder, "proxy-client", issuer.IssueClient("proxy", from, from + Lifetime));

        var (listen, offset) = answers.IsStoreLocal ? (isNumber ? address : "127.0.0.1", LocalOffset) : ("0.0.0.0", 0);
        var data = answers.IsStoreLocal && folder.KeepsData(SetupFolder.Store, "mail") ? "mail" : "/var/lib/mailproxy";
        folder.Add(SetupFolder.Store, $$"""
            // A reference store, written by mailproxy init. {{FirstSetup.SharedFolder}}docs/settings.md lists all settings.
            {
              "$schema": "{{FirstSetup.Schemas}}/store.schema.json",
              "Node": { "Name": "store-1", "HostName": "{{address}}" },

              // The mail. Its file system must have hard links, as ext4 and XFS do.
              "Store": { "Data": "{{data}}" },

              "Listeners": [
                { "Protocol": "imap", "Address": "{{listen}}", "Port": {{offset + 993}}, "Tls": "implicit" },
                { "Protocol": "pop3", "Address": "{{listen}}", "Port": {{offset + 995}}, "Tls": "implicit" },
                { "Protocol": "lmtp", "Address": "{{listen}}", "Port": {{offset + 24}}, "Tls": "implicit" }
              ],

              // Only a proxy with the certificate proxy-client.crt can connect. It may open every mailbox.
              "Tls": { "Certificate": "store.crt", "Key": "store.key", "ClientAuthorities": "internal-ca.pem", "RequireClientCertificate": true },
              "Access": { "TrustedClients": [ "proxy" ] },

              "Log": { "Format": "console" }
            }

            """);
        return new StoreSetup(
            "store-1", new Dictionary<string, int> { ["imaps"] = offset + 993, ["pop3s"] = offset + 995, ["lmtp"] = offset + 24 }, "implicit",
            """{ "Login": "external", "Tls": { "Authorities": "internal-ca.pem", "ClientCertificate": "proxy-client.crt", "ClientKey": "proxy-client.key" } }""");
    }

    private static void Add(SetupFolder folder, string name, X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        folder.Add($"{name}.crt", certificate.ExportCertificatePem() + "\n");
        folder.Add($"{name}.key", key.ExportPkcs8PrivateKeyPem() + "\n");
    }
}
