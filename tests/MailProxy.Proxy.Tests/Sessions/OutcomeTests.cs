using MailProxy.Directory;
using MailProxy.Proxy.Tests.Rig;
using MailProxy.Proxy.Traffic;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.Sessions;

/// <summary>Real dialogues reach the watch for symptoms, each with its outcome.</summary>
public sealed class OutcomeTests : IAsyncDisposable
{
    private const int Users = 20;

    private readonly ProxyRig _rig = new(RigTransport.Memory);
    private readonly TempDirectory _folder = new();
    private TrafficTally _traffic = null!;
    private IDirectoryProvider _directory = null!;

    public async ValueTask DisposeAsync()
    {
        await _rig.DisposeAsync();
        await _directory.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("552 5.2.2 Not enough disk quota", "store_refused_mail")]
    [InlineData("452 4.2.2 Not enough disk quota", "store_deferred_mail")]
    public async Task Mail(string reply, string outcome)
    {
        var store = await StartAsync(25);
        await SeeAsync(user => _rig.SendByMxAsync(user), () => store.Replies["DATA"] = reply, outcome);
    }

    [Theory]
    [InlineData("L", "L NO [UNAVAILABLE] Later", "store_temporary_failure")]
    [InlineData("b", "b NO [SERVERBUG] Internal error", "command_refused")]
    public async Task Logins_and_sessions(string tag, string reply, string outcome)
    {
        var store = await StartAsync(143);
        store.Replies["b"] = "b OK";
        await SeeAsync(ReadAsync, () => store.Replies[tag] = reply, outcome);

        async Task ReadAsync(string user)
        {
            await using var client = await _rig.SendLoginAsync(MailProtocol.Imap, user: user);
            if ((await client.ReadLineAsync())!.StartsWith("a OK", StringComparison.Ordinal))
            {
                await client.SendLineAsync("b SELECT INBOX");
                await client.ExpectAsync("b *");
            }
        }
    }

    private async Task SeeAsync(Func<string, Task> attempt, Action breakStore, string outcome)
    {
        await RunStepsAsync(attempt);
        Assert.Empty(_traffic.Symptoms.Find());

        breakStore();
        await RunStepsAsync(attempt);
        var symptom = Assert.Single(_traffic.Symptoms.Find(), symptom => symptom.IsOfStore);
        Assert.Equal(("store-1", outcome), (symptom.Subject, symptom.Failing.Commonest.Name));
    }

    private async Task RunStepsAsync(Func<string, Task> attempt)
    {
        for (var step = 0; step < 4; step++)
        {
            for (var user = 0; user < Users; user++)
            {
                await attempt($"user{user}@example.org");
            }

            await Eventually.TrueAsync(() => _rig.Node.LinkedSessions == 0);
            _traffic.Symptoms.EndStep(new());
        }
    }

    private async Task<PolicyStore> StartAsync(int port)
    {
        var users = Enumerable.Range(0, Users).Select(user => $$"""{ "name": "user{{user}}@example.org", "password": "{PLAIN}secret" }""");
        await File.WriteAllTextAsync(_folder.File("users.json"), $$"""{ "domains": ["example.org"], "users": [{{string.Join(',', users)}}] }""");
        _rig.Router.StoresTakeSmtp = true;
        _rig.Router.AddStore("store-1", login: "password");
        _directory = await _rig.UseDirectoryAsync(new() { Provider = "file", File = new() { Path = _folder.File("users.json") } });
        await _rig.GreetAsync(MailProtocol.Imap);
        _traffic = new(_rig.Time);
        _rig.Node.RecordTraffic(_traffic, null);
        return await PolicyStore.StartAsync(_rig, port);
    }
}
