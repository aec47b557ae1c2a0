using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class HomelessUsersTests
{
    private const string Ldap = """
        "Provider": "ldap", "Ldap": { "Servers": [ "ldap://127.0.0.1" ], "Base": "dc=example", "Domains": [ "example.org" ], "Home": "HOME" }
        """;

    private const string UsersFile = """ "Provider": "file", "File": { "Path": "users.json" } """;

    [Theory]
    [InlineData(UsersFile, "", 2, "Warning: .*such as alice@example.org. They go to the first store, s1")]
    [InlineData(UsersFile, "", 1, null)]
    [InlineData(UsersFile, "s2", 2, null)]
    [InlineData(Ldap, "", 2, "Warning: .*no user has a home")]
    [InlineData(Ldap, "mailHost", 2, "Note: .*users without a home go to the first store, s1")]
    public async Task Check_warns_if_the_order_of_the_stores_decides(string directory, string home, int stores, string? told)
    {
        using var folder = new TempDirectory();
        var member = home.Length == 0 ? "" : $", \"home\": \"{home}\"";
        await File.WriteAllTextAsync(folder.File("users.json"), $$"""
            { "domains": [ "example.org" ], "users": [ { "name": "alice@example.org", "password": "{PLAIN}x"{{member}} } ] }
            """, TestContext.Current.CancellationToken);
        var list = Enumerable.Range(1, stores).Select(number => $$"""{ "Id": "s{{number}}", "Address": "127.0.0.{{number}}", "Ports": { "imap": 1143 } }""");
        await File.WriteAllTextAsync(folder.File("proxy.json"), $$"""
            {
              "Node": { "Name": "x", "HostName": "mail.example.org" },
              "Listeners": [ { "Protocol": "imap", "Port": 143, "Tls": "none" } ],
              "Directory": { {{directory.Replace("HOME", home, StringComparison.Ordinal)}} },
              "Routing": { "Mode": "static", "Stores": [ {{string.Join(',', list)}} ] },
              "Stores": { "Login": "password" }
            }
            """, TestContext.Current.CancellationToken);

        await using var check = MailProxyProcess.Start("check", "--config", folder.File("proxy.json"));

        Assert.True(await check.ExitAsync() == 0, check.Output);
        Assert.Equal(told is not null, check.Output.Contains("first store", StringComparison.Ordinal));
        Assert.Matches(told ?? "valid", check.Output);
    }
}
