using MailProxy.Routing;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Tests;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Moves.Tests.Plans;

public sealed class PinPruneTests
{
    [Fact]
    public async Task Only_plain_pins_go_whose_store_another_rule_names()
    {
        await using var rig = await DrainRig.StartAsync();
        await rig.Consul.PutAsync("mailproxy/domains/one.example", "s2");
        (string User, string Pin, string? Home)[] kept =
        [
            ("elsewhere@example.org", "s2", "s1"), ("elsewhere@one.example", "s2", "s1"), ("held@example.org", """{"store":"s2","state":"held"}""", "s2"),
            ("planned@example.org", """{"store":"s2","moving":"s3"}""", "s2"), ("server@example.org", """{"store":"s2","server":"mail-1"}""", "s2"),
            ("twin@example.org", "s2", "s2"), ("Twin@example.org", "s1", null),
        ];
        await PinAsync(rig, [.. kept, ("home@example.org", "s2", "s2"), ("domain@one.example", "s2", null)]);

        Assert.Equal(2, (await rig.PruneAsync(isDryRun: true)).Count(pin => pin.IsOnItsWay));
        Assert.Equal(kept.Length + 2, (await rig.PinsAsync()).Count);
        await rig.PruneAsync();

        Assert.Equal(kept.Select(one => one.User).Order(), (await rig.PinsAsync()).Order());
    }

    [Fact]
    public async Task No_home_is_written_after_a_rollback_of_consul()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "s1", "s2")]);
        await rig.Consul.PutAsync("mailproxy/proxies/.rewound", "2027-01-01T00:00:00Z");

        var refusal = await Assert.ThrowsAsync<MoveException>(() => rig.PruneAsync(writes: true));

        Assert.Contains("locate --all --pin", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pin_that_changes_after_the_proxies_have_agreed_stays()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "s2", "s2"), ("bob@example.org", "s2", "s2")]);
        rig.Cluster.Answered = users => users.Any() ? rig.Consul.PutAsync("mailproxy/users/bob@example.org", "s3") : Task.CompletedTask;

        Assert.Equal(["alice@example.org"], (await rig.PruneAsync()).Where(pin => pin.IsOnItsWay).Select(pin => pin.User));

        Assert.Equal(["bob@example.org"], await rig.PinsAsync());
    }

    [Fact]
    public async Task No_pin_goes_while_a_known_proxy_is_silent()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "s2", "s2")]);
        await rig.Consul.PutAsync("mailproxy/proxies/.known/cut-off", "{}");

        Assert.Contains("cut-off", (await Assert.ThrowsAsync<MoveException>(() => rig.PruneAsync())).Message, StringComparison.Ordinal);

        Assert.Single(await rig.PinsAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Pins_wait_for_a_stopped_proxy_with_its_own_copy_of_the_users_until_it_is_forgotten(bool hasOwnUsers)
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "s2", "s2")]);
        await using (var proxy = new RoutingService(rig.Consul.Options, NullLoggerFactory.Instance, TimeProvider.System))
        {
            proxy.TakePart(new MoveParticipation("resting", "1") { HasOwnUsers = () => hasOwnUsers, Departure = () => ProxyDeparture.ForAWhile }, rig.Cluster);
            proxy.Start();
            await proxy.ReadyAsync(TestContext.Current.CancellationToken);
        }

        Assert.Equal(hasOwnUsers, Assert.Single(await rig.PruneAsync()).Stays?.Contains("proxies forget resting", StringComparison.Ordinal) == true);

        using var admin = new ClusterAdmin(rig.Consul.Options, TimeProvider.System);
        Assert.Equal(hasOwnUsers, Assert.Single(await admin.Proxies.KnownAsync(default), proxy => proxy.Node == "resting").HasCopy);
        await admin.Proxies.ForgetAsync("resting", default);
        await rig.PruneAsync();
        Assert.Empty(await rig.PinsAsync());
    }

    [Fact]
    public async Task A_drain_moves_its_users_and_keeps_their_pins_while_such_a_proxy_is_stopped()
    {
        await using var rig = await DrainRig.StartAsync();
        rig.AddHomes("s1", 2);
        await rig.Consul.PutAsync("mailproxy/proxies/.copies/resting", "1");

        Assert.True(await rig.DrainAsync("s1", "s2"));

        Assert.Contains("Pins that stay: 2", rig.Output, StringComparison.Ordinal);
        Assert.Equal(["s2", "s2"], rig.Cluster.Directory.Homes.Values);
    }

    [Fact]
    public async Task A_login_that_has_read_the_old_home_is_routed_by_the_confirmed_one()
    {
        await using var rig = await DrainRig.StartAsync();
        var proxy = rig.Cluster.Proxies["proxy-1"];

        proxy.Pins.Confirm("alice@example.org", "s2", "s2");

        Assert.Equal("s2", proxy.Router.Route("alice@example.org", "s1").StoreId);
        proxy.Router.ForgetHome("Alice@example.org");
        Assert.Equal("s1", proxy.Router.Route("alice@example.org", "s1").StoreId);
    }

    [Fact]
    public async Task No_home_is_written_for_a_reference_store_that_does_not_answer()
    {
        await using var rig = await DrainRig.StartAsync();
        using var closed = new HeldPort();
        await rig.Consul.Consul.Agent.RegisterServiceAsync(
            new() { Id = "s5", Name = "mail-store", Address = "127.0.0.1", Meta = new Dictionary<string, string> { ["http"] = $"{closed.Port}" } }, default);
        await PinAsync(rig, [("alice@example.org", "s5", "s1")]);

        Assert.StartsWith("s5 does not tell", Assert.Single(await rig.PruneAsync(writes: true)).Stays, StringComparison.Ordinal);

        Assert.Equal("s1", rig.Cluster.Directory.Homes["alice@example.org"]);
    }

    [Fact]
    public async Task A_pin_that_names_no_store_does_not_become_a_home()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "S2", "s2")]);
        Assert.Equal("Consul lists no store S2", Assert.Single(await rig.PruneAsync(writes: true)).Stays);
        Assert.Equal("s2", rig.Cluster.Directory.Homes["alice@example.org"]);
    }

    [Fact]
    public async Task No_pin_goes_while_another_command_writes_homes()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("alice@example.org", "s1", "s1")]);
        await using var other = rig.Cluster.OpenMoves();

        var refusal = await other.Routes.Homes.WriteAsync("op@two", _ => Assert.ThrowsAsync<MoveException>(() => rig.PruneAsync()), default);

        Assert.Contains("op@two, is writing homes", refusal.Message, StringComparison.Ordinal);
        Assert.True(Assert.Single(await rig.PruneAsync()).IsOnItsWay);
    }

    [Fact]
    public async Task A_pin_stays_for_a_day_while_an_unanswered_write_could_send_its_user_elsewhere()
    {
        await using var rig = await DrainRig.StartAsync();
        await PinAsync(rig, [("back@example.org", "s1", "s1"), ("there@example.org", "s2", "s2"), ("long-ago@example.org", "s1", "s1")]);
        await using var other = rig.Cluster.OpenMoves();
        await Assert.ThrowsAsync<IOException>(() => other.Routes.UnsettledHomes.WriteAsync<bool>(
            [new("back@example.org", "s2", "s1"), new("there@example.org", "s2", "s1")], () => throw new IOException("no answer"), default));
        await rig.Consul.PutAsync("mailproxy/plans/.unsettled/old", "2001-01-01 00:00:00Z\ns2 long-ago@example.org");

        var kept = Assert.Single(await rig.PruneAsync(), pin => !pin.IsOnItsWay);

        Assert.Equal(["back@example.org"], await rig.PinsAsync());
        var key = Assert.Single((await rig.Consul.Consul.Kv.KeysAsync("mailproxy/plans/", default, default)).Value);
        Assert.EndsWith($"delete {key}", kept.Stays, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Proxies_believe_at_once_that_a_command_has_deleted_all_pins_but_not_that_somebody_else_has()
    {
        await using var rig = await DrainRig.StartAsync();
        (string, string, string?)[] users = [.. Enumerable.Range(0, 6).Select(number => ($"user{number}@example.org", "s1", (string?)"s1"))];
        await PinAsync(rig, users);
        await using var command = rig.Cluster.OpenMoves();
        var proxy = rig.Cluster.Proxies["proxy-1"];

        await command.Routes.Pins.DropAsync([.. await command.Routes.Pins.ListAsync(default)], default);

        await Eventually.TrueAsync(() => proxy.Pins.Count == 0, between: () => Assert.Empty(proxy.Problems));
        await PinAsync(rig, users);
        await rig.Consul.Consul.Txn.ApplyAsync([new() { Verb = "delete-tree", Key = "mailproxy/users/" }], default);
        await Eventually.TrueAsync(() => proxy.Problems.Any(problem => problem.Contains("nothing instead of 6", StringComparison.Ordinal)));
    }

    private static async Task PinAsync(DrainRig rig, (string User, string Pin, string? Home)[] users)
    {
        foreach (var (user, pin, home) in users)
        {
            await rig.Consul.PutAsync($"mailproxy/users/{user}", pin);
            _ = home is not null && rig.Cluster.Directory.Homes.TryAdd(user, home);
        }

        await Eventually.TrueAsync(() => rig.Cluster.Proxies.Values.All(proxy => proxy.Pins.IsPlain(users[^1].User, users[^1].Pin)
            && users.All(one => one.Home is not null || !one.User.EndsWith("one.example", StringComparison.Ordinal) || proxy.View.Domains.Count > 0)));
    }
}
