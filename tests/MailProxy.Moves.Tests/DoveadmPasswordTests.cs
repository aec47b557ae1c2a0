using MailProxy.Moves.ForeignStores.Clients;

namespace MailProxy.Moves.Tests;

public sealed class DoveadmPasswordTests
{
    [Fact]
    public async Task After_a_refusal_the_other_password_is_tried_and_kept()
    {
        using var server = new Server { Password = "new" };
        using var http = new HttpClient(server) { BaseAddress = new("https://dovecot.invalid") };
        var files = new DovecotFiles(new(http, "store-1", ["old", "new"], new(), TimeProvider.System), "alice");
        Task AskAsync() => files.PathsAsync("dir", ["INBOX"], TestContext.Current.CancellationToken);

        await AskAsync();
        await AskAsync();
        Assert.Equal(["old"], server.Refused);

        server.Password = "another";
        Assert.Contains("refuses the password", (await Assert.ThrowsAsync<MoveException>(AskAsync)).Message, StringComparison.Ordinal);
        Assert.Equal(["old", "new", "old"], server.Refused);
    }

    private sealed class Server : HttpMessageHandler
    {
        public required string Password { get; set; }

        public List<string> Refused { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var sent = Encoding.UTF8.GetString(Convert.FromBase64String(request.Headers.Authorization!.Parameter!)).Split(':')[1];
            Refused.AddRange(sent == Password ? [] : [sent]);
            return Task.FromResult(new HttpResponseMessage(sent == Password ? HttpStatusCode.OK : HttpStatusCode.Unauthorized)
            {
                Content = new StringContent("""[["doveadmResponse",[{"path":"/mail"}],"t"]]"""),
            });
        }
    }
}
