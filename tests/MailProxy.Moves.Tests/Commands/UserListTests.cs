using MailProxy.Operations.Moving;
using MailProxy.Operations.OldCopies;
using MailProxy.Routing.Consul.Client;
using MailProxy.Testing;
using static MailProxy.Moves.Tests.Commands.RigCommands;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

/// <summary>Commands that change the route of many users, with lists that lack some of them.</summary>
public sealed class UserListTests : IDisposable
{
    private const string Bob = "bob@example.org";
    private const string Flag = "--accept-incomplete-list";
    private const string SwitchOff = "Set it offline, and keep it until";

    private static readonly MoveDomainRequest Domain = new() { Domain = "example.org", Store = "new", AcceptNewUidls = true, Parallel = 1 };
    private static readonly DrainStoreRequest Drain = new() { Store = "old", AcceptNewUidls = true, Parallel = 1 };
    private static readonly AssignSlotsRequest Assign = new() { Range = "0-4095", Store = "new", AcceptNewUidls = true, Parallel = 1 };

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("domain", true)]
    [InlineData("domain", false)]
    [InlineData("drain", true)]
    [InlineData("drain", false)]
    [InlineData("slots", true)]
    [InlineData("slots", false)]
    public async Task Users_whom_the_userdb_lacks_are_found_on_the_disk_or_in_the_directory(string command, bool showsHomes)
    {
        await using var rig = await StartAsync(Kind.Mdbox, bySlots: command != "domain");
        ((MemoryDovecot)rig.Old).Userdb = ["nobody", "alice"];
        ((MemoryDovecot)rig.Old).HiddenHomes = showsHomes ? [] : null;
        rig.Users.Listed = showsHomes ? null : rig.Users.Known;

        Assert.Matches("(?m)^2 users.* moved in", await rig.DoAsync(Of(command)));

        Assert.Equal(rig.Old.Bodies(Alice), rig.New.Bodies(Alice));
        Assert.Equal(rig.Old.Bodies(Bob), rig.New.Bodies(Bob));
    }

    [Theory]
    [InlineData("domain", false)]
    [InlineData("drain", false)]
    [InlineData("slots", false)]
    [InlineData("domain", true)]
    public async Task Without_a_complete_list_nothing_changes_until_the_operator_accepts_that(string command, bool isListedInPart)
    {
        await using var rig = await StartAsync(Kind.Mdbox, bySlots: command != "domain");
        ((MemoryDovecot)rig.Old).Userdb = [Alice];
        ((MemoryDovecot)rig.Old).HiddenHomes = null;
        rig.Users.Listed = isListedInPart ? [] : null;
        var routes = await RoutesAsync(rig);

        Assert.Contains(Flag, await rig.FailAsync(Of(command)));
        Assert.Equal(routes, await RoutesAsync(rig));

        var output = await rig.DoAsync(Of(command) with { AcceptIncompleteList = true });
        Assert.Contains("No list of users is known to be complete", output);
        Assert.DoesNotContain(SwitchOff, output);
        Assert.Equal(rig.Old.Bodies(Alice), rig.New.Bodies(Alice));
    }

    [Fact]
    public async Task A_pinned_user_whom_the_disk_does_not_show_disproves_its_list()
    {
        await using var rig = await StartAsync(Kind.Mdbox);
        ((MemoryDovecot)rig.Old).HiddenHomes = [Bob];
        await rig.PutAsync($"users/{Bob}", "old");

        Assert.Contains($"old has mail of {Bob} without listing", await rig.FailAsync(Drain));

        rig.Users.Listed = rig.Users.Known;
        Assert.Contains(SwitchOff, await rig.DoAsync(Drain));
        Assert.Equal(rig.Old.Bodies(Bob), rig.New.Bodies(Bob));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Reference)]
    public async Task A_drain_does_not_end_while_the_store_has_mail_of_a_user_who_is_routed_elsewhere(Kind kind)
    {
        await using var rig = await StartAsync(kind);
        rig.Users.Homes[Bob] = "new";

        Assert.Contains($"cannot be moved: {Bob}", await rig.DoAsync(Drain with { DryRun = true }));
        var output = await rig.FailAsync(Drain);

        Assert.Contains($"not moved: {Bob}", output);
        Assert.DoesNotContain(SwitchOff, output);
        rig.Users.Homes.Clear();
        await rig.DoAsync(Drain);
        Assert.Contains(SwitchOff, await rig.DoAsync(Drain));
    }

    [Fact]
    public async Task A_drain_names_an_old_copy_that_has_got_mail_since_its_user_left()
    {
        await using var rig = await StartAsync(Kind.Mdbox);
        await rig.DoAsync(Drain);
        rig.Old.Deliver(Bob, "late");

        var output = await rig.FailAsync(Drain);

        Assert.Contains($"after their move: {Bob}", output);
        Assert.DoesNotContain(SwitchOff, output);
    }

    [Fact]
    public async Task A_server_without_a_list_is_not_called_empty_while_it_has_mail_of_a_user_who_is_routed_elsewhere()
    {
        await using var rig = await StartAsync(Kind.Imap);
        rig.Users.Listed = rig.Users.Known;
        rig.Users.Homes[Bob] = "new";

        var (_, output) = await rig.RunAsync(Drain, Stop);

        Assert.Contains(Bob, output);
        Assert.DoesNotContain(SwitchOff, output);
    }

    [Theory]
    [InlineData(Kind.Mdbox, "slots")]
    [InlineData(Kind.Reference, "slots")]
    [InlineData(Kind.Imap, "slots")]
    [InlineData(Kind.Mdbox, "domain")]
    [InlineData(Kind.Reference, "domain")]
    public async Task A_first_route_is_refused_while_it_would_lead_past_mail(Kind kind, string command)
    {
        await using var rig = await StartAsync(kind);
        rig.Users.Listed = rig.Users.Known;
        await DeleteDomainAsync(rig);

        Assert.Contains(Flag, await rig.FailAsync(Of(command)));
        Assert.Equal("", await RoutesAsync(rig));

        await rig.PutAsync($"users/{Alice}", "old");
        rig.Users.Homes[Bob] = "old";
        await rig.DoAsync(Of(command));
    }

    [Fact]
    public async Task A_first_slot_table_may_lead_to_the_store_that_has_the_mail()
    {
        await using var rig = await StartAsync(Kind.Reference);
        await DeleteDomainAsync(rig);

        Assert.Contains("mailproxy locate --all --pin", await rig.FailAsync(new RebalanceRequest { Add = ["new"] }));
        Assert.Contains("Every slot", await rig.DoAsync(new RebalanceRequest { Add = ["old"] }));
    }

    [Theory]
    [InlineData("domain")]
    [InlineData("drain")]
    [InlineData("slots")]
    public async Task A_file_counts_as_complete_if_all_its_names_are_known(string command)
    {
        await using var rig = await StartAsync(Kind.Imap, bySlots: command != "domain");

        var refusal = await rig.FailAsync(Of(command) with { Users = await FileAsync($"{Alice}\nbob") });
        Assert.Contains("1 of the 2 names", refusal);
        Assert.Contains("bob (line 2)", refusal);
        Assert.Contains("names no user", await rig.FailAsync(Of(command) with { Users = await FileAsync("user,home\n") }));

        await rig.DoAsync(Of(command) with { Users = await FileAsync($"user,home\r\n\"Alice@Example.org\",old\r\n{Bob},old\r\n") });
        Assert.Equal(rig.Old.Bodies(Alice), rig.New.Bodies(Alice));
        Assert.Equal(rig.Old.Bodies(Bob), rig.New.Bodies(Bob));
    }

    [Theory]
    [InlineData(Kind.Reference, "domain")]
    [InlineData(Kind.Mdbox, "drain")]
    [InlineData(Kind.Imap, "slots")]
    public async Task A_file_that_lacks_a_user_whose_route_would_change_is_refused(Kind kind, string command)
    {
        await using var rig = await StartAsync(kind, bySlots: command != "domain");
        rig.Users.Listed = rig.Users.Known;

        Assert.Contains($"without their mail: {Bob}", await rig.FailAsync(Of(command) with { Users = await FileAsync(Alice) }));
    }

    [Theory]
    [InlineData("bob@example.org:{PLAIN}secret::::::", 1)]
    [InlineData("bob:secret", 1)]
    [InlineData("bob@example.org secret", 1)]
    [InlineData("user,password\nbob@example.org,\"secret\ncy@example.org,secret", 2)]
    [InlineData("user,password\nbob@example.org,\"secret\ncy@example.org,secret\"", 2)]
    [InlineData("user,password\n,secret", 2)]
    [InlineData("user,password\np@secret.1,bob@example.org", 2)]
    [InlineData("p@secret.1;bob@example.org", 1)]
    public async Task An_error_about_a_file_names_the_line_and_no_password(string text, int line)
    {
        await using var rig = await StartAsync(Kind.Imap);
        var file = await FileAsync(text);

        string[] refusals =
        [
            await rig.FailAsync(Domain with { Users = file }),
            await rig.FailAsync(Drain with { Users = file }),
            await rig.FailAsync(new PurgeStoreRequest { Store = "old", OlderThan = "0d", Users = file }),
        ];

        Assert.All(refusals, refusal => Assert.DoesNotContain("secret", refusal));
        Assert.All(refusals, refusal => Assert.Contains($"line {line}", refusal));
    }

    [Fact]
    public async Task A_file_in_utf16_needs_a_byte_order_mark()
    {
        await using var rig = await StartAsync(Kind.Imap);
        await File.WriteAllBytesAsync(_folder.File("users"), Encoding.Unicode.GetBytes(Alice), Stop);

        Assert.Contains("without a byte order mark", await rig.FailAsync(Drain with { Users = _folder.File("users") }));
    }

    [Fact]
    public async Task The_plan_of_a_drain_by_a_file_counts_only_its_users_and_names_the_others()
    {
        await using var rig = await StartAsync(Kind.Mdbox);

        var plan = await rig.DoAsync(Drain with { Users = await FileAsync(Alice), DryRun = true });

        Assert.Contains("1 user of the file lives there", plan);
        Assert.Contains($"still routed to old: {Bob}", plan);
    }

    [Fact]
    public async Task A_drain_by_a_file_names_the_users_who_stay()
    {
        await using var rig = await StartAsync(Kind.Mdbox);

        Assert.Contains($"still routed to old: {Bob}", await rig.DoAsync(Drain with { Users = await FileAsync(Alice) }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_purge_takes_a_table_and_finds_users_whom_the_userdb_lacks(bool hasFile)
    {
        await using var rig = await StartAsync(Kind.Mdbox);
        ((MemoryDovecot)rig.Old).Userdb = ["nobody"];
        await rig.DoAsync(Move with { AcceptNewUidls = true });
        var file = hasFile ? await FileAsync($"user,home\r\n\"{Alice}\",new\r\n") : null;

        await rig.DoAsync(new PurgeStoreRequest { Store = "old", OlderThan = "0d", Users = file });

        Assert.Equal("", rig.Old.Bodies(Alice));
    }

    private static BulkRequest Of(string command) => command switch
    {
        "domain" => Domain,
        "drain" => Drain,
        _ => Assign,
    };

    // Carol has no mail.
    private static async Task<MoveRig> StartAsync(Kind from, bool bySlots = false)
    {
        var rig = await MoveRig.StartAsync(from, Kind.Reference);

        // The pause after a domain's key is written.
        rig.Clock.Skips = TimeSpan.FromSeconds(2);
        rig.Old.Deliver(Bob, "c");
        rig.Users.Known = from == Kind.Imap ? [Alice, Bob] : [Alice, Bob, "carol@example.org"];
        if (bySlots)
        {
            await DeleteDomainAsync(rig);
            await rig.PutAsync("slots", """{"count":4096,"ranges":[{"from":0,"to":4095,"store":"old"}]}""");
        }

        return rig;
    }

    private static async Task DeleteDomainAsync(MoveRig rig)
    {
        using var client = ConsulClients.Create(rig.Consul, TimeProvider.System);
        await client.Kv.DeleteAsync($"{rig.Consul.Prefix}/domains/example.org", Stop);
    }

    private static async Task<string> RoutesAsync(MoveRig rig)
    {
        using var client = ConsulClients.Create(rig.Consul, TimeProvider.System);
        var pairs = (await client.Kv.ListAsync($"{rig.Consul.Prefix}/", default, Stop)).Value;
        return string.Join(' ', pairs.Where(pair => pair.Key.Split('/')[1] != "proxies").Select(pair => $"{pair.Key}@{pair.ModifyIndex}"));
    }

    private async Task<string> FileAsync(string text)
    {
        await File.WriteAllTextAsync(_folder.File("users"), text, Encoding.Unicode, Stop);
        return _folder.File("users");
    }
}
