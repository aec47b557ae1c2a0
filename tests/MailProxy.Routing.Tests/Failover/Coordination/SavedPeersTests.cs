using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Tests.Feed;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Routing.Tests.Failover.Coordination;

/// <summary>The proxy own has saved the epoch 7, and its peers a and b.</summary>
public sealed class SavedPeersTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly Dictionary<string, PeerTables?> _answers = [];
    private readonly SavedPeers _peers;

    public SavedPeersTests()
    {
        _peers = new(FilePath, "own", (url, _) => Task.FromResult(_answers.GetValueOrDefault(url.Host)));
        string[] nodes = ["a", "b", "own"];
        var known = nodes.Select(node => FeedRig.Pair($"mailproxy/proxies/.known/{node}", $$"""{"admin":"https://{{node}}:8083/"}"""));
        _peers.Save(new Roster(new ConsulKeys("mailproxy"), [.. known], []));
    }

    private string FilePath => _folder.File("routing.json.peers");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("7 consul", "silent", null)]
    [InlineData("7", "6", null)]
    [InlineData("7", "silent", "have not confirmed the saved table of servers: b.")]
    [InlineData("7", "no table", "have not confirmed the saved table of servers: b.")]
    [InlineData("7", "another name", "have not confirmed the saved table of servers: b.")]
    [InlineData("forgotten", "7", "an operator has forgotten this proxy")]
    [InlineData("8 consul", "7", "a has a newer table")]
    [InlineData("7 consul", "8", "b has a newer table")]
    public async Task A_saved_table_needs_a_peer_with_consul_or_all_peers(string first, string second, string? doubt)
    {
        Answer("a", first);
        Answer("b", second);

        var found = await FindDoubtAsync();

        Assert.Equal(doubt is null, found is null);
        Assert.Contains(doubt ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_newer_table_takes_a_confirmation_back_and_silence_does_not()
    {
        Answer("a", "7 consul");
        Assert.Null(await FindDoubtAsync());
        Answer("a", "silent");
        Assert.Null(await FindDoubtAsync());
        Answer("a", "8");
        Assert.NotNull(await FindDoubtAsync());
        Answer("a", "silent");
        Assert.NotNull(await FindDoubtAsync());
    }

    [Fact]
    public async Task A_missing_file_is_no_consent_and_an_operator_can_take_peers_out()
    {
        Assert.Contains($"delete their lines from {FilePath}", await FindDoubtAsync(), StringComparison.Ordinal);
        File.Delete(FilePath);
        Assert.Contains("create that file empty", await FindDoubtAsync(), StringComparison.Ordinal);

        await File.WriteAllTextAsync(FilePath, "\n");

        Assert.Null(await FindDoubtAsync());
    }

    private Task<string?> FindDoubtAsync() => _peers.FindDoubtAsync(new Dictionary<string, long> { ["mail"] = 7 }, CancellationToken.None);

    private void Answer(string peer, string answer) => _answers[peer] = answer switch
    {
        "silent" => null,
        "no table" => new(peer, IsFromConsul: false, new Dictionary<string, long>()),
        "another name" => new("c", IsFromConsul: true, new Dictionary<string, long> { ["mail"] = 7 }),
        "forgotten" => new(peer, IsFromConsul: true, new Dictionary<string, long> { ["mail"] = 7 }) { Members = ["a", "b"] },
        _ => new(peer, IsFromConsul: answer.Length > 1, new Dictionary<string, long> { ["mail"] = answer[0] - '0' }) { Members = ["own"] },
    };
}
