using System.Security.Cryptography;
using System.Xml.Linq;

namespace MailProxy.Http.Autoconfig;

/// <summary>Writes the settings of a mail account in the file formats of several mail programs.</summary>
/// <param name="host">The name of the mail server.</param>
internal sealed class SettingsDocuments(string host, string name, IReadOnlyList<OfferedService> services)
{
    /// <summary>The XML schema of the answer that <see cref="Outlook"/> returns.</summary>
    public const string OutlookSchema = "http://schemas.microsoft.com/exchange/autodiscover/outlook/responseschema/2006a";

    private static readonly XNamespace Response = "http://schemas.microsoft.com/exchange/autodiscover/responseschema/2006";
    private static readonly XNamespace Settings = OutlookSchema;

    /// <summary>The file <c>config-v1.1.xml</c> of Thunderbird, K-9 Mail and Evolution.</summary>
    public XDocument Thunderbird(string domain) => new(
        new XElement("clientConfig",
            new XAttribute("version", "1.1"),
            new XElement("emailProvider",
                new XAttribute("id", domain),
                new XElement("domain", domain),
                new XElement("displayName", NameFor(domain)),
                new XElement("displayShortName", NameFor(domain)),
                services.Select(service => new XElement(service.Protocol == OfferedProtocol.Submission ? "outgoingServer" : "incomingServer",
                    new XAttribute("type", TypeOf(service)),
                    new XElement("hostname", host),
                    new XElement("port", service.Port),
                    new XElement("socketType", service.IsImplicitTls ? "SSL" : "STARTTLS"),
                    new XElement("authentication", "password-cleartext"),
                    new XElement("username", "%EMAILADDRESS%"))))));

    /// <summary>The response to Outlook's Autodiscover request ([MS-OXDSCLI], section 2.2.4).</summary>
    public XDocument Outlook(string address) => new(
        new XElement(Response + "Autodiscover",
            new XElement(Settings + "Response",
                new XElement(Settings + "Account",
                    new XElement(Settings + "AccountType", "email"),
                    new XElement(Settings + "Action", "settings"),
                    services.Select(service => new XElement(Settings + "Protocol",
                        new XElement(Settings + "Type", TypeOf(service).ToUpperInvariant()),
                        new XElement(Settings + "Server", host),
                        new XElement(Settings + "Port", service.Port),
                        new XElement(Settings + "DomainRequired", "off"),
                        new XElement(Settings + "LoginName", address),
                        new XElement(Settings + "SPA", "off"),
                        new XElement(Settings + "SSL", "on"),
                        new XElement(Settings + "Encryption", service.IsImplicitTls ? "SSL" : "TLS"),
                        new XElement(Settings + "AuthRequired", "on")))))));

    /// <param name="code">600 for a request that cannot be read, 601 for an unknown schema.</param>
    public static XDocument OutlookError(int code, string message) => new(
        new XElement(Response + "Autodiscover",
            new XElement(Response + "Response",
                new XElement(Response + "Error",
                    new XElement(Response + "ErrorCode", code),
                    new XElement(Response + "Message", message)))));

    /// <summary>A configuration profile for Apple's devices. The profile uses IMAP. If IMAP is not offered, it uses POP3.</summary>
    /// <param name="address">The user's mail address, or null to let the device ask the user.</param>
    /// <param name="domain">The domain that the profile is for.</param>
    public XDocument Apple(string? address, string domain)
    {
        var incoming = services.FirstOrDefault(service => service.Protocol != OfferedProtocol.Submission);
        var outgoing = services.FirstOrDefault(service => service.Protocol == OfferedProtocol.Submission);

        // A profile with the same identifier replaces the earlier one on the device, and removes its account. Without an address, each may be for another.
        var id = $"mail.{domain}.{Uuid(address?.ToLowerInvariant() ?? Guid.NewGuid().ToString())}";
        var title = address is null ? NameFor(domain) : $"{NameFor(domain)} ({address})";
        var account = new List<(string Key, object Value)>
        {
            ("PayloadType", "com.apple.mail.managed"), ("PayloadVersion", 1), ("PayloadIdentifier", $"{id}.account"), ("PayloadUUID", Uuid($"{id}.account")),
            ("PayloadDisplayName", title), ("EmailAccountDescription", title),
            ("EmailAccountType", incoming?.Protocol == OfferedProtocol.Pop3 ? "EmailTypePOP" : "EmailTypeIMAP"),
        };
        if (address is not null)
        {
            account.AddRange([("EmailAddress", address), ("IncomingMailServerUsername", address), ("OutgoingMailServerUsername", address)]);
        }

        AddServer("IncomingMailServer", incoming);
        AddServer("OutgoingMailServer", outgoing);
        account.Add(("OutgoingPasswordSameAsIncomingPassword", true));
        return new XDocument(
            new XDocumentType("plist", "-//Apple//DTD PLIST 1.0//EN", "http://www.apple.com/DTDs/PropertyList-1.0.dtd", null),
            new XElement("plist",
                new XAttribute("version", "1.0"),
                Dictionary([
                    ("PayloadType", "Configuration"), ("PayloadVersion", 1), ("PayloadIdentifier", id), ("PayloadUUID", Uuid(id)),
                    ("PayloadDisplayName", title), ("PayloadContent", new XElement("array", Dictionary(account)))])));

        // Apple's schema requires the name and the authentication of both servers, even if one of them is not offered.
        void AddServer(string key, OfferedService? service)
        {
            account.AddRange([($"{key}HostName", host), ($"{key}UseSSL", true), ($"{key}Authentication", "EmailAuthPassword")]);
            if (service is not null)
            {
                account.Add(($"{key}PortNumber", service.Port));
            }
        }
    }

    private string NameFor(string domain) => name.Length > 0 ? name : domain;

    private static string TypeOf(OfferedService service) => service.Protocol switch
    {
        OfferedProtocol.Imap => "imap",
        OfferedProtocol.Pop3 => "pop3",
        _ => "smtp",
    };

    private static XElement Dictionary(IEnumerable<(string Key, object Value)> entries) => new(
        "dict", entries.SelectMany(entry => new[]
        {
            new XElement("key", entry.Key),
            entry.Value switch
            {
                XElement element => element,
                int number => new XElement("integer", number),
                bool isTrue => new XElement(isTrue ? "true" : "false"),
                var text => new XElement("string", text),
            },
        }));

    // Returns the same UUID each time for the same account, so that all proxies write the same profile.
    private static string Uuid(string account) => new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(account)).AsSpan(0, 16)).ToString().ToUpperInvariant();
}
