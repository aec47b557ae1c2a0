using System.Security.Cryptography.X509Certificates;
using MailProxy.Configuration;
using MailProxy.Hosting;
using MailProxy.Nodes.Configuration;
using MailProxy.Nodes.Reloading;
using MailProxy.Testing;
using MailProxy.Testing.OAuth;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace MailProxy.EndToEnd.Tests.Revocations;

/// <summary>A proxy in this process with each way in, and with the default times. Its users are in SQLite, or only at its store.</summary>
internal sealed class RevocationSite : IAsyncDisposable, ILoggerFactory
{
    public const string Alice = "alice@example.org";
    public const string AdminToken = "aLongAndRandomAdminToken";

    private readonly TempDirectory _folder = new();
    private readonly RecordingLogger _log = new();
    private readonly HeldPort _admin = new();
    private readonly AuthHttpService _webmail = new(_ => AuthHttpService.Answer());
    private TestIssuer _issuer = null!;
    private ProxyHost _proxy = null!;

    private RevocationSite()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddEmailAddress(Alice);
        Certificate = TestAuthority.Shared.Issuer.IssueClient("alice", TestAuthority.NotBefore, TestAuthority.NotAfter, names.Build());
    }

    public FakeTimeProvider Time { get; } = new(DateTimeOffset.UtcNow);

    public SuspendingStore Store { get; } = new();

    public bool AsksStore { get; private init; }

    /// <summary>Alice's, as a user and as an operator.</summary>
    public X509Certificate2 Certificate { get; }

    public string Token { get; private set; } = "";

    public RevocationClient Client { get; private set; } = null!;

    public string Log => string.Join('\n', _log.Entries.Select(entry => entry.Text));

    public static async Task<RevocationSite> StartAsync(bool asksStore, bool operatorsHaveCertificates)
    {
        var site = new RevocationSite { AsksStore = asksStore };
        site._issuer = await TestIssuer.StartAsync(site.Time);
        site.Token = site._issuer.Token(claims => claims["exp"] = site._issuer.Now() + 86_400);
        await site.RunSqlAsync($$"""
            CREATE TABLE users (name, password, disabled);
            INSERT INTO users VALUES ('{{Alice}}', '{PLAIN}secret', 0)
            """);
        var file = site.Configure(operatorsHaveCertificates ? "ca.pem" : "");
        var config = ConfigurationLoader.Load<ProxyConfig>(file, []);
        var source = new ConfigSource<ProxyConfig>(file, () => config);
        site._proxy = (ProxyHost)await ProxyHost.StartAsync(config, source, site, ownsLoggers: false, site.Time, default);
        site.Client = new(site._proxy, site._admin.Port);
        return site;
    }

    public async Task RunSqlAsync(string statements)
    {
        await using var database = new SqliteConnection($"Data Source={_folder.File("users.db")};Pooling=false");
        await database.OpenAsync();
        await using var command = new SqliteCommand($"PRAGMA synchronous = OFF; {statements}", database);
        await command.ExecuteNonQueryAsync();
    }

    public void StopDirectory()
    {
        if (AsksStore)
        {
            Store.Stop();
        }
        else
        {
            File.WriteAllText(_folder.File("users.db"), "not a database");
        }
    }

    public Task RevokeCertificateAsync() => File.WriteAllTextAsync(_folder.File("ca.pem"), TestAuthority.Shared.PemRevoking(Certificate));

    public Task ReplaceTokenAsync() => File.WriteAllTextAsync(_folder.File("admin.token"), "anotherLongAndRandomToken");

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();

        // The node waits for its last sessions by the fake clock.
        var stopping = _proxy.DisposeAsync().AsTask();
        await Eventually.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromSeconds(1));
            return stopping.IsCompleted;
        });
        await stopping;
        await _issuer.DisposeAsync();
        await _webmail.DisposeAsync();
        Store.Dispose();
        Certificate.Dispose();
        _admin.Dispose();
        _folder.Dispose();
    }

    ILogger ILoggerFactory.CreateLogger(string categoryName) => _log;

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new InvalidOperationException("The site has one log.");

    void IDisposable.Dispose() => Store.Dispose();

    private string Configure(string operatorsAuthorities)
    {
        var server = TestAuthority.Shared.Server();
        using var key = server.GetECDsaPrivateKey()!;
        File.WriteAllText(_folder.File("tls.pem"), $"{server.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        File.WriteAllText(_folder.File("ca.pem"), TestAuthority.Shared.PemRevoking());
        File.WriteAllText(_folder.File("admin.token"), AdminToken);
        File.WriteAllText(_folder.File("secret"), "the password of the proxy, and the key of its cookies");
        var providers = AsksStore
            ? """{ "Provider": "store", "Store": { "DefaultDomain": "example.org" } }"""
            : $$"""
                { "Provider": "oauth", "OAuth": { "Issuer": "{{_issuer.Url}}", "Audiences": ["mail"], "Users": "sqlite" } },
                { "Provider": "sqlite", "Sql": {
                  "Path": "users.db", "DefaultDomain": "example.org", "AddressQuery": "SELECT name FROM users WHERE name = @user",
                  "DomainQuery": "SELECT @domain = 'example.org'",
                  "UserQuery": "SELECT name, password, disabled FROM users WHERE name = replace(@user, 'sales@', 'alice@')" } }
                """;
        File.WriteAllText(_folder.File("proxy.json"), $$"""
            {
              "Node": { "Name": "proxy-1", "HostName": "localhost" },
              "Rehearsal": "0s",
              "Listeners": [
                { "Protocol": "imap", "Address": "127.0.0.1", "Port": 0, "Tls": "implicit" },
                { "Protocol": "submission", "Address": "127.0.0.1", "Port": 0, "Tls": "implicit" }
              ],
              "Tls": { "Certificate": "tls.pem", "ClientAuthorities": "ca.pem" },
              "Authentication": { "Mechanisms": ["PLAIN", "EXTERNAL"{{(AsksStore ? "" : ", \"XOAUTH2\"")}}] },
              "Directory": { "Provider": "chain", "Chain": [{{providers}}], "Guard": { "Exempt": ["127.0.0.1"] } },
              "Routing": {
                "Mode": "static",
                "Stores": [{ "Id": "one", "Address": "127.0.0.1", "Ports": { "imap": {{Store.Port}}, "http": {{_webmail.Port}} }, "Tls": "none" }]
              },
              "Stores": { "Login": "master", "MasterUser": "proxy", "MasterPasswordFile": "secret" },
              "Limits": { "FailureDelay": "0s" },
              "Http": { "Listen": "127.0.0.1:0", "SignIn": { "KeyFile": "secret" } },
              "Admin": { "Port": {{_admin.Port}}, "TokenFile": "admin.token", "Certificate": "tls.pem", "ClientAuthorities": "{{operatorsAuthorities}}" }
            }
            """);
        return _folder.File("proxy.json");
    }
}
