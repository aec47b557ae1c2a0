using System.Net;
using MailProxy.Testing;
using MailProxy.Transport.Tls;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>The examples in config/, and the files that they refer to.</summary>
internal static class ExampleFiles
{
    /// <summary>The folder config/ of the checkout.</summary>
    public static string Source { get; } = ShippedFile.Path("config");

    /// <summary>Writes all files that the examples refer to.</summary>
    public static void Make(TempDirectory folder)
    {
        var authority = CertificateAuthority.LoadOrCreate(folder.File("authority"), TimeProvider.System);
        authority.IssueServer("server", ["mail.example.org", "store-1.mail.example.org"], [IPAddress.Loopback]).Dispose();
        authority.IssueClient("proxy-1").Dispose();
        foreach (var (source, name) in new[]
        {
            ("server.pem", "tls.crt"), ("server.key", "tls.key"), ("ca.pem", "stores-ca.pem"), ("ca.pem", "proxies-ca.pem"),
            ("proxy-1.pem", "proxy-client.crt"), ("proxy-1.key", "proxy-client.key"),
            ("proxy-1.pem", "store-client.crt"), ("proxy-1.key", "store-client.key"),
            ("server.pem", "admin.crt"), ("server.key", "admin.key"), ("ca.pem", "admin-ca.pem"),
        })
        {
            File.Copy(folder.File("authority", source), folder.File(name));
        }

        File.Copy(Path.Combine(Source, "users.example.json"), folder.File("users.json"));
        File.WriteAllText(folder.File("master.password"), "a long and random one\n");
        File.WriteAllText(folder.File("admin.token"), "anotherLongAndRandomOne\n");
        File.WriteAllText(folder.File("consul.token"), $"{Guid.NewGuid()}\n");
        File.WriteAllText(folder.File("operator.token"), $"{Guid.NewGuid()}\n");
    }
}
