using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>An auth_http service names the servers, so neither Consul nor a list of stores is needed.</summary>
public sealed class AuthHttpConfigTests
{
    [Theory]
    [InlineData("OK", "FAILED")]
    [InlineData("Wrong password", "ok")]
    public async Task Check_tries_whether_the_service_checks_passwords(string status, string verdict)
    {
        using var folder = new TempDirectory();
        await using var service = new AuthHttpService(_ => AuthHttpService.Answer($"Auth-Status: {status}"));
        await using var check = MailProxyProcess.Start(
            "check", await SmallProxy.ConfigureAsync(folder, "auto", 1), "--connect", "--set", "Directory:Provider=http",
            "--set", $"Directory:HttpAuth:Urls:0={service.Url}", "--set", "Directory:HttpAuth:ChecksPasswords=true");
        await check.ExitAsync();
        Assert.Matches($"{verdict} +the refusal of a wrong password for mailproxy-check@", check.Output);
    }

    [Theory]
    [InlineData("http", "static", 0, "a valid proxy configuration")]
    [InlineData("http", "consul", 0, "Note: Routing:Mode: the proxy listens once Consul has answered")]
    [InlineData("static", "static", 1, "Routing:Stores: routing is static, so name at least one store")]
    public async Task Check_requires_stores_unless_the_directory_names_servers(string provider, string mode, int exit, string told)
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("proxy.json"), $$"""
            {
              "Node": { "Name": "x", "HostName": "mail.example.org" },
              "Listeners": [ { "Protocol": "imap", "Port": 143, "Tls": "none" } ],
              "Directory": { "Provider": "{{provider}}", "HttpAuth": { "Urls": [ "http://127.0.0.1:9000/auth" ] }, "Static": { "Password": "{PLAIN}x" } },
              "Routing": { "Mode": "{{mode}}" },
              "Stores": { "Login": "password" }
            }
            """, TestContext.Current.CancellationToken);
        await using var check = MailProxyProcess.Start("check", "--config", folder.File("proxy.json"));
        Assert.True(await check.ExitAsync() == exit, check.Output);
        Assert.Contains(told, check.Output, StringComparison.Ordinal);
        Assert.Equal(mode == "consul", check.Output.Contains("Note:", StringComparison.Ordinal));
        if ((provider, mode) == ("http", "static"))
        {
            await using var route = MailProxyProcess.Start("route", "alice@example.org", "--config", folder.File("proxy.json"));
            Assert.Equal(1, await route.ExitAsync());
            Assert.Contains("To ask it: mailproxy user test alice@example.org", route.Output, StringComparison.Ordinal);
        }
    }
}
