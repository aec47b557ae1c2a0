using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>Delivers to many recipients on one Dovecot. Dovecot answers for each recipient, but does not detect repeated messages.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ForeignStoreTests : IAsyncLifetime
{
    private const int Users = 50;

    private readonly TempDirectory _folder = new();
    private readonly TestAuthority _authority = new();
    private DovecotServer? _dovecot;
    private RelayingNode? _node;

    public async ValueTask InitializeAsync()
    {
        if (!Programs.Has("dovecot"))
        {
            return;
        }

        // Dovecot's processes switch to other users, who must be able to traverse the folder.
        File.SetUnixFileMode(_folder.Path, (UnixFileMode)0b111_001_001);
        _dovecot = new DovecotServer(new DovecotOptions(_folder.File("dovecot"), PortBase.FindForDovecot(), DovecotTls.None));
        await _dovecot.InstallAsync(_authority);
        _node = await RelayingNode.StartAsync(_folder, stores: 0, configuration =>
        {
            configuration["Directory"] = JsonSerializer.SerializeToNode(
                new { Provider = "static", Static = new { Password = "{PLAIN}secret", Domains = new[] { "example.org" } } });
            configuration["Routing"]!["Stores"] = new JsonArray(new JsonObject
            {
                ["Id"] = "store-1",
                ["Address"] = "127.0.0.1",
                ["Ports"] = new JsonObject { ["lmtp"] = _dovecot.Options.FirstPort + 24 },
                ["Tls"] = "none",
            });
            configuration["Listeners"]!.AsArray().Add(JsonSerializer.SerializeToNode(new { Protocol = "lmtp", Address = "127.0.0.1", Port = 0, Tls = "none" }));
        });
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_dovecot?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    [Theory]
    [InlineData("smtp", "mx")]
    [InlineData("lmtp", "lmtp")]
    public async Task A_message_from_a_postfix_for_fifty_users_of_one_store_arrives_at_the_first_attempt(string transport, string listener)
    {
        ForeignProgram.Require("dovecot");
        ForeignProgram.Require("swaks");
        PostfixServer.Require();
        await using var postfix = await PostfixServer.StartAsync(
            _folder, "sender", _authority, PostfixOptions.SendingBy(transport, _node!.Port(listener)));
        var recipients = Enumerable.Range(1, Users).Select(NameOf).ToArray();
        (await ForeignProgram.RunAsync("swaks", [
            "--server", "127.0.0.1", "--port", postfix.Port.ToString(CultureInfo.InvariantCulture), "--from", "me@example.net", "--to",
            string.Join(',', recipients)])).Expect(0);
        foreach (var recipient in recipients)
        {
            Assert.Contains("status=sent", await postfix.SeeInLogAsync($"to=<{recipient}>"), StringComparison.Ordinal);
            Assert.Equal(1, CopiesOf(recipient));
        }
    }

    [Fact]
    public async Task A_retry_for_one_recipient_gives_the_others_no_second_copy()
    {
        ForeignProgram.Require("dovecot");
        ForeignProgram.Require("swaks");
        var (well, ill) = (NameOf(1), NameOf(2));

        // Put a file where this user's mail folder should be, so that delivery fails.
        await File.WriteAllTextAsync(HomeOf(ill), "");
        var message = Messages.Make("one-of-two");
        for (var attempt = 0; attempt < 3; attempt++)
        {
            Assert.Contains("451 4.4.0", (await _node!.SendAsync(message, "me@example.net", $"{well},{ill}")).Output, StringComparison.Ordinal);
            Assert.Equal(1, CopiesOf(well));
        }

        File.Delete(HomeOf(ill));
        (await _node!.SendAsync(message, "me@example.net", $"{well},{ill}")).Expect(0);
        Assert.Equal((1, 1), (CopiesOf(well), CopiesOf(ill)));

        // The previous attempt succeeded, so this counts as a new message, although its content is the same.
        (await _node!.SendAsync(message, "me@example.net", $"{well},{ill}")).Expect(0);
        Assert.Equal((2, 2), (CopiesOf(well), CopiesOf(ill)));
    }

    private static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}@example.org");

    private string HomeOf(string user) => Path.Combine(_dovecot!.Options.Path("mail"), user);

    private int CopiesOf(string user) => System.IO.Directory.GetFiles(Path.Combine(HomeOf(user), "Maildir", "new")).Length;
}
