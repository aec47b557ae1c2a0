namespace MailProxy.Setup;

/// <summary>The text of a first proxy.json, with comments for the operator who changes it later.</summary>
internal static class ProxyTemplate
{
    private const string Limits = ", \"MessagesPerHour\": 300, \"RecipientsPerHour\": 500";

    // The proxy gets one of these listeners only if the store offers a service from that listener's Services.
    public static readonly (string Protocol, int Port, string Tls, string[] Services)[] Listeners =
    [
        ("imap", 143, "starttls", ["imap", "imaps"]),
        ("imap", 993, "implicit", ["imap", "imaps"]),
        ("pop3", 110, "starttls", ["pop3", "pop3s"]),
        ("pop3", 995, "implicit", ["pop3", "pop3s"]),
        ("sieve", 4190, "starttls", ["sieve"]),
        ("submission", 587, "starttls", ["lmtp"]),
        ("submission", 465, "implicit", ["lmtp"]),
        ("mx", 25, "starttls", ["lmtp"]),
    ];

    public static string Text(InitAnswers answers, StoreSetup store, SetupFolder folder)
    {
        var address = answers.ListenAddress is { } own ? $"\"Address\": {Quoted(own)}, " : "";
        var listeners = Listeners.Where(listener => listener.Services.Any(store.Ports.ContainsKey))
            .Select(listener => $$"""{ "Protocol": "{{listener.Protocol}}", {{address}}"Port": {{listener.Port}}, "Tls": "{{listener.Tls}}" }""");
        var ports = string.Join(", ", store.Ports.Select(port => $"\"{port.Key}\": {port.Value}"));
        var checks = answers.ChecksPasswords ? "true" : "false";
        var directory = answers.Users switch
        {
            InitAnswers.StoresUsers => """{ "Provider": "store" }""",
            InitAnswers.UsersFile => """{ "Provider": "file", "File": { "Path": "users.json" } }""",
            _ => $$"""{ "Provider": "http", "HttpAuth": { "Urls": [ {{Quoted(answers.Users)}} ], "ChecksPasswords": {{checks}} } }""",
        };
        string Data(string name) => Quoted(folder.KeepsData(SetupFolder.Proxy, name) ? name : $"/var/lib/mailproxy/{name}");
        return $$"""
            // One proxy in front of one store, written by mailproxy init. {{FirstSetup.SharedFolder}}docs/settings.md lists all settings.
            // After a change, run: systemctl reload mailproxy-proxy
            {
              "$schema": "{{FirstSetup.Schemas}}/proxy.schema.json",
              "Node": { "Name": "proxy-1", "HostName": {{Quoted(answers.HostName)}} },

              "Listeners": [
                {{string.Join(",\n    ", listeners)}}
              ],

              // The certificate that mail clients get: {{FirstSetup.SharedFolder}}docs/tls.md
              {{TlsOf(answers, folder.KeepsData(SetupFolder.Proxy, "acme") ? ", \"Folder\": \"acme\"" : "")}},

              // Who may log in. For LDAP, SQL and OAuth: {{FirstSetup.SharedFolder}}docs/directory.md
              "Directory": {{directory}},

              // "static": the stores are listed here, and no Consul is needed.
              "Routing": {
                "Mode": "static",
                "LockFile": {{Data("locks")}},
                "Stores": [
                  { "Id": "{{store.Id}}", "Address": {{Quoted(answers.StoreAddress)}}, "Ports": { {{ports}} }, "Tls": "{{store.Tls}}" }
                ]
              },

              // How the proxy logs in at the store: {{FirstSetup.SharedFolder}}docs/stores.md
              "Stores": {{store.Section}},

              // For submission listeners: limits for each user, so that a compromised account cannot send much. The proxy takes users' mail itself, to count it.
              "Submission": { "Mode": "{{(store.Ports.ContainsKey("lmtp") ? "relay" : "splice")}}"{{(store.Ports.ContainsKey("lmtp") ? Limits : "")}} },

              // What became of each recipient, for "mailproxy mail". It takes 500 MB at most.
              "History": { "Folder": {{Data("history")}} },

              // For the web console and for commands such as "mailproxy user why", on this machine only.
              "Admin": { "Port": 8083, "TokenFile": "admin.token" },

              "Log": { "Format": "console" }
            }

            """;
    }

    private static string TlsOf(InitAnswers answers, string acmeFolder) => answers.Certificate switch
    {
        InitAnswers.SelfSigned => """ "Tls": { "Certificate": "tls.crt", "Key": "tls.key" } """.Trim(),
        InitAnswers.Acme => $$""" "Acme": { "Server": {{Quoted(answers.AcmeServer!)}}, "AcceptTerms": true, "KeyFile": "acme.key"{{acmeFolder}} } """.Trim(),
        _ => $$""" "Tls": { "Certificate": {{Quoted(answers.Certificate)}}, "Key": {{Quoted(answers.Key ?? answers.Certificate)}} } """.Trim(),
    };

    private static string Quoted(string text) => CommandOutput.JsonLine(text);
}

/// <summary>How the proxy reaches its first store.</summary>
/// <param name="Ports">The store's ports, keyed by service name as in the configuration.</param>
/// <param name="Section">The section <c>Stores</c> of the configuration, as JSON.</param>
internal sealed record StoreSetup(string Id, IReadOnlyDictionary<string, int> Ports, string Tls, string Section);
