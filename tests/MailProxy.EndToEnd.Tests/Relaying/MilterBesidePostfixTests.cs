using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>
/// Sends one message through MailProxy and through Postfix, with the same milter. The delivered messages must be equal, and so must the milter's inputs.
/// </summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class MilterBesidePostfixTests : IDisposable
{
    private const string Message =
        "Received: from a.example\r\n\tby b.example; Sat, 19 Dec 2026 20:00:00 +0000\r\nSubject: one\r\nReceived: from c.example\r\nFrom: alice@example.org\r\n"
        + "To: carol@example.org\r\nX-Gone: away\r\nDate: Sat, 19 Dec 2026 20:00:00 +0000\r\nMessage-ID: <one@example.org>\r\n\r\nhi\r\n.dot\r\n";

    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_milter_that_changes_everything_makes_the_same_message()
    {
        PostfixServer.Require();
        ForeignProgram.Require("swaks");
        await PythonMilter.RequireAsync();
        await using var milter = await RecordingMilter.StartAsync(_folder, _folder.File("milter.sock"));
        var (ours, theirs, told, toldByPostfix) = await SendByBothAsync(milter.TakeNotes);
        Assert.Equal(theirs, ours);
        Assert.Equal(toldByPostfix, told);
        Assert.StartsWith("X-Top: above all\r\n(own)\r\n", ours, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenDKIM_signs_the_same_fields_in_the_same_place()
    {
        PostfixServer.Require();
        ForeignProgram.Require("swaks", "opendkim");
        await using var milter = await OpenDkim.StartAsync(_folder, _folder.File("milter.sock"));
        File.SetUnixFileMode(_folder.File("milter.sock"), (UnixFileMode)0b111_111_111);
        var (ours, theirs, _, _) = await SendByBothAsync(() => []);
        Assert.Equal(theirs, ours);
        Assert.Contains("DKIM-Signature: ", ours, StringComparison.Ordinal);
    }

    private async Task<(string Ours, string Theirs, IReadOnlyList<string> Told, IReadOnlyList<string> ToldByPostfix)> SendByBothAsync(
        Func<IReadOnlyList<string>> notes)
    {
        var socket = "unix:" + _folder.File("milter.sock");
        await using var node = await RelayingNode.StartAsync(_folder, stores: 1, configuration =>
        {
            configuration["Milter"] = new JsonObject { ["Servers"] = new JsonArray(new JsonObject { ["Name"] = "one", ["Address"] = socket }) };
            configuration["Listeners"]!.AsArray().Add(JsonSerializer.SerializeToNode(new { Protocol = "lmtp", Address = "127.0.0.1", Port = 0, Tls = "none" }));
        });
        (await node.SendAsync(Message, "alice@example.org", "carol@example.org")).Expect(0);
        var ours = Assert.Single(await node.InboxAsync("carol@example.org"));
        var told = OfLastSession(notes());

        // Postfix delivers to the same store through our LMTP listener, which uses no milter.
        var options = new PostfixOptions(
            "myhostname = mail.example.org", "local_header_rewrite_clients =",
            $"default_transport = lmtp:inet:127.0.0.1:{node.Port("lmtp")}", $"smtpd_milters = {socket}", "milter_default_action = tempfail",
            "milter_connect_macros = j _ {daemon_addr} {client_addr} {client_name} {client_ptr}");

        // The milter's socket is outside Debian's chroot.
        await using var postfix = await PostfixServer.StartAsync(_folder, "beside", _authority, options with { IsChrooted = false });
        var file = _folder.File("message");
        await File.WriteAllTextAsync(file, Message[..^2], Encoding.Latin1);
        (await ForeignProgram.RunAsync(
            "swaks",
            ["--server", "127.0.0.1", "--port", postfix.Port.ToString(CultureInfo.InvariantCulture), "--from", "alice@example.org", "--to",
                "carol@example.org", "--data", "@" + file, "--timeout", "120"])).Expect(0);
        await postfix.SeeInLogAsync("to=<carol@example.org>", "status=sent");
        Assert.DoesNotContain("overriding earlier entry", postfix.Log, StringComparison.Ordinal);

        return (Compared(ours), Compared((await node.InboxAsync("carol@example.org"))[^1]), told, OfLastSession(notes()));
    }

    // Keeps only the last session. The test opened the earlier sessions only to check whether a server was listening.
    private static List<string> OfLastSession(IReadOnlyList<string> notes)
    {
        var all = notes.ToList();
        return all[Math.Max(0, all.FindLastIndex(line => line.StartsWith("connect ", StringComparison.Ordinal)))..];
    }

    // Removes what differs between runs: the header fields that the servers add, and the time and ids in a signature.
    private static string Compared(string message)
    {
        var text = message.Replace("\r\n\t", "\n\t", StringComparison.Ordinal).Replace("\r\n ", "\n ", StringComparison.Ordinal);
        var lines = text.Split("\r\n").Where(line => !line.StartsWith("Return-Path:", StringComparison.Ordinal)
            && !line.StartsWith("Delivered-To:", StringComparison.Ordinal) && !line.Contains("with LMTP id", StringComparison.Ordinal));
        return string.Join("\r\n", lines.Select(line =>
            line.Contains("by mail.example.org (", StringComparison.Ordinal) ? "(own)"
            : line.StartsWith("DKIM-Filter:", StringComparison.Ordinal) ? "DKIM-Filter"
            : line.StartsWith("DKIM-Signature:", StringComparison.Ordinal)
            ? string.Concat(line.Split(';').Where(tag => tag.Trim() is not ['t' or 'b', '=', ..]))
            : line));
    }
}
