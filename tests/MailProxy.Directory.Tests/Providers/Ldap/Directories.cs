using System.Text;
using MailProxy.Directory.Providers.Ldap;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>Helpers to run the LDAP provider against test servers.</summary>
internal static class Directories
{
    /// <summary>Options that suit <see cref="Ldif.Example"/>.</summary>
    public static LdapDirectoryOptions Options(SlapdServer server, LdapMode mode = LdapMode.Bind) => new()
    {
        Servers = [server.Url],
        BindDn = SlapdServer.ServiceDn,
        BindPasswordFile = server.PasswordFile,
        Base = Ldif.People,
        Mode = mode,
        DefaultDomain = "example.org",
        UserFilter = "(&(objectClass=inetOrgPerson)(mail={user}))",
        AddressFilter = "(|(mail={user})(mailProxyAlias={user}))",
        DomainBase = "ou=domains,dc=example,dc=org",
        DomainFilter = "(dc={domain})",
        Home = "mailProxyHome",
        Member = "mailProxyMember",
        Disabled = "mailProxyDisabled",
        Expired = "mailProxyExpired",
        Quota = "mailProxyQuota",
        MayActAs = "mailProxyMayActAs",
        Passwords = ["userPassword", "mailProxyPassword"],
        AppPasswords = mode == LdapMode.Hash ? "mailProxyAppPassword" : "",
        Attributes = ["mailProxyAllowNets"],
        Connections = 4,
        Timeout = TimeSpan.FromSeconds(3),
        ConnectTimeout = TimeSpan.FromSeconds(3),
        Budget = TimeSpan.FromSeconds(12),
        LongestPause = TimeSpan.FromSeconds(0.5),
    };

    public static async Task<LdapUserDirectory> StartAsync(LdapDirectoryOptions options)
    {
        var directory = new LdapUserDirectory(options, NullLogger<LdapUserDirectory>.Instance, TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        return directory;
    }

    public static async Task<AuthenticationResult> LoginAsync(
        this LdapUserDirectory directory, string name, string password, string actAs = "", string protocol = "imap",
        CancellationToken cancellationToken = default)
    {
        using var secret = new Secret(Encoding.UTF8.GetBytes(password));
        return await directory.AuthenticateAsync(new AuthenticationRequest(name, actAs, secret, "PLAIN", protocol, null, true), cancellationToken);
    }

    /// <summary>Retries the login until it has the expected outcome.</summary>
    public static async Task<AuthenticationResult> LoginUntilAsync(
        this LdapUserDirectory directory, AuthenticationOutcome outcome, string name, string password)
    {
        AuthenticationResult result = default!;
        await Eventually.TrueAsync(async () => (result = await directory.LoginAsync(name, password)).Outcome == outcome, () => $"{result}");
        return result;
    }
}
