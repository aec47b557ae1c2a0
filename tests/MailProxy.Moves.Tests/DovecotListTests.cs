using System.Text.Json.Nodes;
using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Clients;

namespace MailProxy.Moves.Tests;

public sealed class DovecotListTests
{
    [Theory]
    [InlineData("/m/%u", "/m/%u/Maildir", "nobody alice@example.org", true)]
    [InlineData("/m/%d/%n", "/m/%d/%n", "nobody alice@example.org", true)]
    [InlineData("/m/%d/%u", "/m/%d/%u/mdbox/mailboxes/INBOX", "nobody alice@example.org", true)]
    [InlineData("/home/%u", "/m/%d/%n/Maildir", "nobody alice@example.org", true)]
    [InlineData("/m/%n", "/m/%n/Maildir", "nobody alice", false)]
    [InlineData("/home/%u", "/var/mail/%u", "nobody", false)]
    [InlineData("/m/%1n/%u", "/m/%1n/%u/Maildir", "nobody", false)]
    [InlineData("/m/%d/%1n/%n", "/m/%d/%1n/%n/Maildir", "nobody", false)]
    public async Task A_list_is_complete_only_if_the_folders_with_the_mail_show_whole_names(string home, string inbox, string names, bool isComplete)
    {
        using var dovecot = new Paths(home, inbox);
        using var http = new HttpClient(dovecot) { BaseAddress = new("https://dovecot.invalid") };

        var users = await DovecotUsers.ListAsync(new Doveadm(http, "old", ["secret"], new(), TimeProvider.System), TestContext.Current.CancellationToken);

        Assert.Equal((names, isComplete), (string.Join(' ', users!.Names), users.IsComplete));
    }

    /// <summary>A doveadm whose userdb lists an account of the system. Only Alice has mail, and only below /m is that a folder.</summary>
    private sealed class Paths(string home, string inbox) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var command = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))![0]!;
            var user = $"{command[1]!["userMask"]?[0] ?? command[1]!["user"]}";
            var (mail, parent) = (Expand(inbox, "alice@example.org"), $"{command[1]!["path"]}");
            JsonNode rows = $"{command[0]}" switch
            {
                "user" when user == "*" => new JsonObject { ["userList"] = new JsonArray("nobody") },
                "user" => new JsonObject { [user] = new JsonObject { ["home"] = Expand(home, user) } },
                "mailboxPath" => Row(Expand(inbox, user)),
                _ when parent.StartsWith("/m/", StringComparison.Ordinal) && mail.StartsWith(parent, StringComparison.Ordinal) =>
                    Row(mail[parent.Length..].Split('/')[0]),
                _ => new JsonArray(),
            };
            return new(HttpStatusCode.OK) { Content = new StringContent($"[[\"doveadmResponse\",{rows.ToJsonString()},\"t\"]]") };
        }

        private static JsonArray Row(string path) => new(new JsonObject { ["path"] = path });

        private static string Expand(string path, string user) => new StringBuilder(path)
            .Replace("%u", user).Replace("%n", user.Split('@')[0]).Replace("%d", user.Split('@')[1]).Replace("%1n", user[..1]).ToString();
    }
}
