using System.Globalization;
using System.Text;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Routing.Tests.Contract;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Operations;

/// <summary>
/// A pair with a real Consul goes through a random order of kills, starts, and things that are put back. MAILPROXY_PAIR_ORDERS has the first and the last
/// order, such as "1-30" (tests/chaos/pair-chaos). An order's number is its seed.
/// </summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class PairChaosTests : IAsyncDisposable
{
    private const string Token = "5f3c2b1a-0000-4000-8000-000000000001";
    private const int Steps = 10;

    private readonly TempDirectory _folder = new();
    private readonly List<string> _story = [];
    private readonly HashSet<string> _acknowledged = [];
    private readonly Dictionary<(uint Validity, uint Uid), string> _uids = [];
    private ConsulProcess? _consul;
    private StoreProcess[] _nodes = [];
    private int _delivered;
    private bool _hasHiddenSnapshot;

    public static TheoryData<int> Orders =>
        (Environment.GetEnvironmentVariable("MAILPROXY_PAIR_ORDERS") ?? "1-1").Split('-').Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToArray()
            is var range ? new(Enumerable.Range(range[0], range[^1] - range[0] + 1)) : [];

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.KillAsync()));
        await (_consul?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Orders))]
    public async Task Each_acknowledged_message_that_a_disk_still_has_comes_back(int order)
    {
        ForeignProgram.Require("consul", "cp");
        var random = new Random(order);
        await (_consul = new(Token, join: null, Programs.Find("consul"))).StartAsync();
        _nodes = [Node("first"), Node("second")];
        Array.ForEach(_nodes, node => node.Start());
        await BringTogetherAsync();
        await SaveAsync(_nodes[0], _nodes[1]);
        for (var step = 0; step < Steps; step++)
        {
            await StepAsync(random);
            await UntilAsync(() => _nodes.Any(node => node.Serves) || _nodes.All(node => !node.IsRunning || node.Waits));
            await UseAsync(random.Next(4));
            await (random.Next(4) == 0 ? SaveAsync(random.GetItems(_nodes, 1)) : Task.CompletedTask);
        }

        var serving = await BringTogetherAsync();
        var repair = await serving.RunAsync("repair");
        var served = (await UseAsync(1))!;
        var named = repair.Errors.Split('\n').Where(line => line.StartsWith("Set aside: ", StringComparison.Ordinal)).Select(line => line[11..].Split(',')[0]);
        Assert.True(_acknowledged.All(token => served.Contains(token) || named.Any(path => Has(path, token))), Explain($"Missing: {string.Join(' ', _acknowledged.Except(served))}"));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"order {order}: {_acknowledged.Count} messages, {_acknowledged.Except(served).Count()} only named. {repair.Output.Trim()} {string.Join(", ", _story)}");

        StoreProcess Node(string role) => new(_folder.File(role), random.GetItems(["heap", "hashed"], 1)[0], role, _consul.Options.Address, Token);
    }

    private static bool Has(string path, string token)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return new StreamReader(file, Encoding.Latin1).ReadToEnd().Contains($"body of {token}.", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // A socket or a lock.
            return false;
        }
    }

    private async Task StepAsync(Random random)
    {
        var node = random.GetItems(_nodes, 1)[0];
        switch (random.Next(10))
        {
            case 0 or 1 or 2 when node.IsRunning:
                _story.Add($"kill {node.Role}");
                await node.KillAsync();
                break;
            case < 6:
                node = node.IsRunning ? _nodes.First(other => other != node) : node;
                _story.Add($"{(node.IsRunning ? "restart" : "start")} {node.Role}");
                await node.KillAsync();
                node.Start();
                break;
            case 6:
                _story.Add("Consul emptied");
                await ConsulAsync("kv", "delete", "-recurse", "mailproxy/");
                break;
            case 7:
                var isImport = random.Next(2) == 0;
                _story.Add(isImport ? "Consul imported" : "Consul restored");
                await (isImport ? ConsulAsync("kv", "import", "@" + _folder.File("kv.json")) : ConsulAsync("snapshot", "restore", _folder.File("consul.snap")));
                break;
            default:
                await PutDiskBackAsync(node, isHidden: random.Next(2) == 0);
                break;
        }
    }

    // A snapshot of a whole disk keeps the identity of its files. Removing the mark hides the copy in the same way.
    private async Task PutDiskBackAsync(StoreProcess node, bool isHidden)
    {
        _story.Add($"disk of {node.Role} put back{(isHidden ? " unnoticed" : "")}");
        await node.KillAsync();
        System.IO.Directory.Delete(node.Data, recursive: true);
        (await ForeignProgram.RunAsync("cp", ["-a", node.Data + ".saved", node.Data])).Expect(0);
        File.Delete(Path.Combine(node.Data, isHidden ? "reached" : "control"));
        _hasHiddenSnapshot |= isHidden;
        var other = _nodes.First(one => one != node);
        using (other.Freeze())
        {
            var files = _nodes.SelectMany(one => System.IO.Directory.GetFiles(one.Data, "*", SearchOption.AllDirectories)).Where(path => !path.EndsWith("reserve", StringComparison.Ordinal)).ToList();
            _acknowledged.RemoveWhere(token => !files.Exists(path => Has(path, token)));
        }
    }

    private async Task SaveAsync(params StoreProcess[] nodes)
    {
        _story.Add($"saved Consul and {string.Join(" and ", nodes.Select(node => node.Role))}");
        await ConsulAsync("snapshot", "save", _folder.File("consul.snap"));
        await File.WriteAllTextAsync(_folder.File("kv.json"), await ConsulAsync("kv", "export", "mailproxy/"));
        foreach (var node in nodes)
        {
            System.IO.Directory.CreateDirectory(node.Data + ".saved").Delete(recursive: true);
            using var frozen = node.Freeze();
            (await ForeignProgram.RunAsync("cp", ["-a", node.Data, node.Data + ".saved"])).Expect(0);
        }
    }

    // Does what a service manager does, and what the nodes' messages tell an operator to do.
    private async Task<StoreProcess> BringTogetherAsync()
    {
        while (true)
        {
            await UntilAsync(() => _nodes.Any(node => !node.IsRunning || node.HasStandby) || _nodes.Any(node => node.NeedsOperator));
            if (Array.Find(_nodes, node => !node.IsRunning) is { } stopped)
            {
                Assert.True(stopped.Starts < 2 * Steps, Explain("A node keeps stopping."));
                stopped.Start();
            }
            else if (Array.Find(_nodes, node => node.HasStandby) is { } serving)
            {
                return serving;
            }
            else
            {
                var chosen = _nodes.First(node => node.NeedsOperator);
                _story.Add($"promote {chosen.Role}");
                await chosen.KillAsync();
                if ((await chosen.RunAsync("promote", "--accept-loss")).ExitCode != 0)
                {
                    (await chosen.RunAsync("repair", "--accept-incomplete")).Expect(0);
                    (await chosen.RunAsync("promote", "--accept-loss")).Expect(0);
                }

                chosen.Start();
            }
        }
    }

    // Delivers mail, and returns what a client sees, or null if no node answers.
    private async Task<HashSet<string>?> UseAsync(int deliveries)
    {
        var node = Array.Find(_nodes, node => node.Serves);
        for (; node is not null && deliveries > 0; deliveries--)
        {
            var token = $"m{++_delivered}";
            _ = await node.TryDeliverAsync(token) && _acknowledged.Add(token);
        }

        var inbox = node is null ? null : await node.TryReadAsync();
        foreach (var (uid, token) in inbox ?? [])
        {
            Assert.True(_hasHiddenSnapshot || _uids.GetValueOrDefault(uid, token) == token, Explain($"UID {uid} was {_uids.GetValueOrDefault(uid)} and is {token}."));
            _uids[uid] = token;
        }

        return inbox?.Values.ToHashSet();
    }

    private async Task<string> ConsulAsync(params string[] arguments) => (await ForeignProgram.RunAsync(
        "consul", arguments, environment: new Dictionary<string, string> { ["CONSUL_HTTP_ADDR"] = _consul!.Options.Address, ["CONSUL_HTTP_TOKEN"] = Token }))
        .Expect(0).Output;

    private Task UntilAsync(Func<bool> condition) => Eventually.TrueAsync(condition, () => Explain("The pair does not settle."), everyMilliseconds: 100);

    private string Explain(string problem) => $"{problem}\n{string.Join(", ", _story)}\n\n{string.Join("\n\n", _nodes.Select(node => node.Log))}";
}
