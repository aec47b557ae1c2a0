using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.Proxy.Tests.Relay;

/// <summary>The steps of a sender, between which a test lets time pass.</summary>
internal static class SlowSenders
{
    public const string Alice = "alice@example.org";
    public const string Bob = "bob@example.org";

    /// <summary>Returns a message with numbered lines of 100 bytes, which begin with a dot.</summary>
    public static string Message(int lines) =>
        "Subject: x\r\n\r\n" + string.Concat(Enumerable.Range(0, lines).Select(line => $".{line}".PadRight(98, '.') + "\r\n"));

    public static string Dotted(string message) => message.Replace("\n.", "\n..", StringComparison.Ordinal);

    public static async Task<DialogueClient> BeginAsync(this ProxyRig rig, MailProtocol protocol, params string[] recipients)
    {
        var client = await rig.ConnectAsync(protocol);
        await client.ExpectAsync("220 *");
        await client.SendLineAsync(protocol == MailProtocol.Lmtp ? "LHLO client.example" : "EHLO client.example");
        await client.ExpectUntilAsync("250 *");
        if (protocol == MailProtocol.Submission)
        {
            await client.SayAsync($"AUTH PLAIN {Convert.ToBase64String("\0alice@example.org\0secret"u8)}", "235 *");
        }

        await client.NameAsync(recipients);
        return client;
    }

    public static async Task NameAsync(this DialogueClient client, params string[] recipients)
    {
        await client.SayAsync($"MAIL FROM:<{Alice}>");
        foreach (var recipient in recipients)
        {
            await client.SayAsync($"RCPT TO:<{recipient}>");
        }
    }

    public static async Task SayAsync(this DialogueClient client, string line, string reply = "250 *")
    {
        await client.SendLineAsync(line);
        await client.ExpectAsync(reply);
    }

    public static async Task FinishAsync(this DialogueClient client, string reply = "250 *", int lines = 1)
    {
        await client.SayAsync("DATA", "354 *");
        await client.SayAsync(Dotted(Message(lines)) + ".", reply);
    }

    /// <summary>Lets time pass until the stores have no open transaction, but never as long as the sender may be idle.</summary>
    public static Task PauseAsync(this ProxyRig rig, params WatchedStore[] stores) =>
        rig.PauseUntilAsync(() => stores.All(store => store.Open == 0) && !rig.Node.Claims.IsActive(Alice));

    public static Task PauseUntilAsync(this ProxyRig rig, Func<bool> isOver)
    {
        var end = rig.Time.GetUtcNow() + TimeSpan.FromSeconds(50);
        return Eventually.TrueAsync(
            isOver, between: () => rig.Time.Advance(TimeSpan.FromSeconds(rig.Time.GetUtcNow() < end ? 0.25 : 0)), everyMilliseconds: 10);
    }
}
