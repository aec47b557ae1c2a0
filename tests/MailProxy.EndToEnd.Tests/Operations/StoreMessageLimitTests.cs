using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Transport.Portable;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

public sealed class StoreMessageLimitTests
{
    [Fact]
    public async Task The_largest_message_of_the_configuration_is_what_lmtp_and_imap_announce()
    {
        using var folder = new TempDirectory();
        await File.WriteAllTextAsync(folder.File("master"), "master-secret\n");
        await File.WriteAllTextAsync(folder.File("store.json"), JsonSerializer.Serialize(new
        {
            Node = new { Name = "store-1", HostName = "store-1.test" },
            Store = new { Data = folder.File("data"), MaxMessageOctets = 200_000_000 },
            Listeners = new[] { "imap", "lmtp" }.Select(protocol => new { Protocol = protocol, Address = "127.0.0.1", Port = 0, Tls = "none" }),
            Access = new { MasterUser = "proxy", MasterPasswordFile = folder.File("master"), AllowClearText = true },
            Consul = new { Address = "http://127.0.0.1:1" },
        }));
        await using var store = MailProxyProcess.Start("store", "--config", folder.File("store.json"));
        var serves = await store.SeeAsync("Store store-1 serves");

        await using var lmtp = await ConnectAsync(serves, "Lmtp ");
        await lmtp.SendLineAsync("LHLO proxy.test");
        Assert.Contains("250-SIZE 200000000", await lmtp.ExpectUntilAsync("250 *"));

        await using var imap = await ConnectAsync(serves, "Imap ");
        await imap.SendLineAsync("a AUTHENTICATE PLAIN " + Convert.ToBase64String(Encoding.ASCII.GetBytes("alice@example.org\0proxy\0master-secret")));
        await imap.ExpectUntilAsync("a OK *");
        await imap.SendLineAsync("b CAPABILITY");
        Assert.Contains((await imap.ExpectUntilAsync("b OK *"))[0].Split(' '), word => word == "APPENDLIMIT=200000000");
    }

    // Parses the log line "Store store-1 serves Imap 1234, Lmtp 1235".
    private static async Task<DialogueClient> ConnectAsync(string serves, string service)
    {
        var digits = serves[(serves.IndexOf(service, StringComparison.Ordinal) + service.Length)..].TakeWhile(char.IsAsciiDigit);
        var port = int.Parse(string.Concat(digits), CultureInfo.InvariantCulture);
        return new DialogueClient(await new PortableTransport().ConnectAsync(new IPEndPoint(IPAddress.Loopback, port)));
    }
}
