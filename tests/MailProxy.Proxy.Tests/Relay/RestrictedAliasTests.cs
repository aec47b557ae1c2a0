using System.Text;
using MailProxy.Proxy.Submission;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Relay;

public sealed class RestrictedAliasTests
{
    private const string Alice = "alice@example.org";
    private const string Staff = "staff@example.org";

    [Theory]
    [InlineData(null, "250 ")]
    [InlineData("*", "550 5.1.1 ")]
    [InlineData("@example.net", "550 5.1.1 ")]
    public async Task An_mx_listener_refuses_a_restricted_alias_whatever_the_sender_claims(string? senders, string reply)
    {
        var directory = new GroupDirectory(Staff, [(Alice, "store-1")]) { Senders = senders is null ? null : [senders] };
        await using var rig = new ProxyRig(RigTransport.Memory) { Users = directory };
        await PolicyStore.StartAsync(rig, 24);

        Assert.StartsWith(reply, await rig.SendByMxAsync(Staff), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*", "250 *")]
    [InlineData("@example.org", "250 *")]
    [InlineData("Alice@example.org", "250 *")]
    [InlineData("@ample.org", "550 5.1.1 *")]
    [InlineData("bob@example.org", "550 5.1.1 *")]
    public async Task A_restricted_alias_takes_the_mail_of_its_senders(string senders, string reply)
    {
        await using var rig = RigWith(new(Staff, [(Alice, "store-1")]) { Senders = [senders] });
        await PolicyStore.StartAsync(rig, 24);
        var client = await LogInAsync(rig);

        await client.SendLineAsync($"MAIL FROM:<{Alice}>");
        await client.ExpectAsync("250 *");
        await client.SendLineAsync($"RCPT TO:<{Staff}>");
        await client.ExpectAsync(reply);
    }

    [Theory]
    [InlineData("bob@example.org", "250 *")]
    [InlineData(Alice, "553 5.7.1 *")]
    public async Task A_member_who_only_receives_cannot_send_from_the_alias(string receiver, string reply)
    {
        await using var rig = RigWith(new(Staff, [(Alice, "store-1")]) { OnlyReceivers = [receiver] });
        var client = await LogInAsync(rig);

        await client.SendLineAsync($"MAIL FROM:<{Staff}>");
        await client.ExpectAsync(reply);
    }

    private static ProxyRig RigWith(GroupDirectory directory) =>
        new(RigTransport.Memory) { Users = directory, Submission = { Mode = SubmissionMode.Relay } };

    private static async Task<DialogueClient> LogInAsync(ProxyRig rig)
    {
        var client = await rig.ConnectAsync(MailProtocol.Submission);
        await client.ExpectAsync("220 *");
        await client.SendLineAsync("EHLO laptop");
        await client.ExpectUntilAsync("250 *");
        await client.SendLineAsync($"AUTH PLAIN {Convert.ToBase64String(Encoding.UTF8.GetBytes($"\0{Alice}\0secret"))}");
        await client.ExpectAsync("235 *");
        return client;
    }
}
