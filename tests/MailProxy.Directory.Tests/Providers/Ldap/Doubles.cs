using MailProxy.Directory.Providers.Ldap;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Directory.Tests.Providers.Ldap;

/// <summary>Helpers to run the LDAP provider against <see cref="LdapDouble"/>.</summary>
internal static class Doubles
{
    public static async Task<LdapUserDirectory> StartAsync(
        LdapDouble server, Action<LdapDirectoryOptions>? change = null, ILogger<LdapUserDirectory>? logger = null, TimeProvider? time = null)
    {
        var options = new LdapDirectoryOptions
        {
            Servers = [server.Url],
            Base = "dc=example,dc=org",
            Domains = ["example.org"],
            Connections = 1,
        };
        change?.Invoke(options);
        var directory = new LdapUserDirectory(options, logger ?? NullLogger<LdapUserDirectory>.Instance, time ?? TimeProvider.System);
        await directory.StartAsync(CancellationToken.None);
        return directory;
    }
}
