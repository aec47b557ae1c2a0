using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>A store that fails on purpose: Postfix's smtp-sink with its fault options, behind the relay.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class SinkStoreTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    // smtp-sink's -q disconnects at the given command. -r answers it with 450, and -f with 500.
    [Theory]
    [InlineData("", "250 2.0.0 OK")]
    [InlineData("-q lhlo", "451 4.4")]
    [InlineData("-q mail", "451 4.4")]
    [InlineData("-q rcpt", "451 4.4")]
    [InlineData("-q data", "451 4.4")]
    [InlineData("-q .", "451 4.4")]
    [InlineData("-r mail", "451 4.4")]
    [InlineData("-r rcpt", "451 4.4")]
    [InlineData("-r data", "451 4.4")]
    [InlineData("-r .", "451 4.4")]
    [InlineData("-f rcpt", "554 5.0.0")]
    [InlineData("-f .", "554 5.0.0")]
    public async Task A_fault_of_the_store_is_told_as_designed(string fault, string told)
    {
        ForeignProgram.Require("swaks");
        ForeignProgram.Require("smtp-sink");
        await using var store = await SmtpSink.StartAsync(HeldPort.Take(), ["-L", .. fault.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        await using var node =
            await RelayingNode.StartAsync(_folder, stores: 0, configuration => configuration["Routing"]!["Stores"] = new JsonArray(new JsonObject
            {
                ["Id"] = "store-1",
                ["Address"] = "127.0.0.1",
                ["Ports"] = new JsonObject { ["lmtp"] = store.Port },
                ["Tls"] = "none",
            }));
        var sent = await node.SendAsync(Messages.Make("sink"), "me@example.net", "alice@example.org");
        Assert.Contains(sent.Output.Split('\n'), line => line.StartsWith('<') && line.Contains($" {told}", StringComparison.Ordinal));
    }
}
