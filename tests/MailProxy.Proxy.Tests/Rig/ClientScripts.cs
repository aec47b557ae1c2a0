using System.Text;
using MailProxy.Directory;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Proxy.Tests.Rig;

/// <summary>The usual steps of clients, for tests that are about the store's side.</summary>
internal static class ClientScripts
{
    /// <summary>Gives the rig a whole directory, with its cache and its limits. Users without a home are at store-1.</summary>
    public static async Task<IDirectoryProvider> UseDirectoryAsync(this ProxyRig rig, DirectoryOptions options)
    {
        var directory = UserDirectoryFactory.Create(
            options, NullLoggerFactory.Instance, rig.Time, stores: (user, request, stop) => rig.Node.TryAtStoreAsync(user, request, stop));
        await directory.StartAsync(CancellationToken.None);
        rig.Users = directory;
        rig.Router.DefaultStore = "store-1";
        return directory;
    }

    /// <summary>Connects and sends a login. The next line is its answer.</summary>
    public static async Task<DialogueClient> SendLoginAsync(
        this ProxyRig rig, MailProtocol protocol, string password = "secret", string user = "alice@example.org")
    {
        var plain = Convert.ToBase64String(Encoding.UTF8.GetBytes($"\0{user}\0{password}"));
        var client = await rig.GreetAsync(protocol);
        await client.SendLineAsync(protocol switch
        {
            MailProtocol.Imap => $"a AUTHENTICATE PLAIN {plain}",
            MailProtocol.Sieve => $"AUTHENTICATE \"PLAIN\" \"{plain}\"",
            _ => $"AUTH PLAIN {plain}",
        });
        return client;
    }

    public static async Task<DialogueClient> GreetAsync(this ProxyRig rig, MailProtocol protocol, string helo = "client.example.net")
    {
        var client = await rig.ConnectAsync(protocol);
        await client.ExpectUntilAsync(protocol == MailProtocol.Sieve ? "OK*" : "*");
        if (protocol is MailProtocol.Submission or MailProtocol.Mx)
        {
            await client.SendLineAsync($"EHLO {helo}");
            await client.ExpectUntilAsync("250 *");
        }

        return client;
    }

    /// <summary>Returns the refusal of the recipient, or else the answer to the message.</summary>
    public static async Task<string> SendMailAsync(this DialogueClient client, string recipient)
    {
        await client.SendLineAsync("MAIL FROM:<>");
        await client.ExpectAsync("250 *");
        await client.SendLineAsync($"RCPT TO:<{recipient}>");
        var answer = (await client.ReadLineAsync())!;
        if (answer[0] == '2')
        {
            await client.SendLineAsync("DATA");
            await client.ExpectAsync("354 *");
            await client.SendLineAsync("Subject: test\r\n\r\nHello\r\n.");
            answer = (await client.ReadLineAsync())!;
        }

        // With this reply, the proxy has ended the transaction and counted its result.
        await client.SendLineAsync("RSET");
        await client.ExpectAsync("250 *");
        return answer;
    }

    public static async Task<string> SendByMxAsync(this ProxyRig rig, string recipient) =>
        await (await rig.GreetAsync(MailProtocol.Mx)).SendMailAsync(recipient);
}
