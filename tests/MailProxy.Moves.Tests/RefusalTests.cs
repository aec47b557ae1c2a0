using System.Net.Sockets;
using MailProxy.Moves.ForeignStores;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests;

public sealed class RefusalTests
{
    [Theory, ClassData(typeof(Pairs))]
    public async Task Mail_that_only_the_new_store_has_stops_the_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.New.Deliver(Alice, "x");

        await RefusesAsync(rig, to == Kind.Reference ? "new has live mail" : "not known to come from old: 1 in INBOX");

        Assert.Equal("x", rig.New.Bodies(Alice));
    }

    [Theory]
    [InlineData(Kind.Mdbox)]
    [InlineData(Kind.Imap)]
    public async Task Mail_that_reaches_a_new_dovecot_between_two_passes_is_not_mirrored_away(Kind from)
    {
        await using var rig = await StartAsync(from, Kind.Mdbox);
        rig.AtStep("confirming", () => rig.New.Deliver(Alice, "x"));

        await RefusesAsync(rig, "A move would delete it");

        Assert.Equal("a b x", rig.New.Bodies(Alice));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_move_by_an_outdated_route_does_not_copy_the_purged_mailbox(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        await rig.DoAsync(Move with { Purge = true });
        await rig.PutAsync($"users/{Alice}", "old");

        await rig.FailAsync(Move);

        Assert.Equal(("a b", "w"), (rig.New.Bodies(Alice), rig.New.Bodies(Alice, "Work")));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_message_that_cannot_be_read_undoes_the_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.Old.Damaged.Add("b");

        await RefusesAsync(rig, "the move is undone");
    }

    [Fact]
    public async Task A_damaged_message_is_left_behind_if_the_operator_says_so()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Old.Damaged.Add("b");

        Assert.Contains("Damaged at old, and not copied", await rig.DoAsync(Move with { SkipDamaged = true }));

        Assert.Equal(("a b", "a"), (rig.Old.Bodies(Alice), rig.New.Bodies(Alice)));
    }

    [Theory, ClassData(typeof(Pairs))]
    public async Task A_new_store_that_goes_down_during_the_hold_undoes_the_move(Kind from, Kind to)
    {
        await using var rig = await StartAsync(from, to);
        rig.AtStep("freezing", () => rig.New.IsDown = true);

        await RefusesAsync(rig, "the move is undone");
    }

    [Fact]
    public async Task A_reference_store_that_restarts_during_its_pull_undoes_the_move()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Network.Before("new GET pull", rig.New.Restart);

        await RefusesAsync(rig, "new was restarted while it copied");
    }

    // HttpClient lets this exception through if the server dies just after it has accepted the connection.
    [Theory]
    [InlineData(Kind.Reference, "new POST pull")]
    [InlineData(Kind.Mdbox, "new doveadm sync")]
    public async Task A_bare_error_of_the_socket_undoes_the_move(Kind kind, string request)
    {
        await using var rig = await StartAsync(kind, kind);
        rig.Network.Before(request, () => throw new SocketException((int)SocketError.NotConnected));

        await RefusesAsync(rig, "the move is undone");
    }

    [Fact]
    public async Task A_copy_that_was_made_without_the_hold_is_not_activated()
    {
        await using var rig = await StartAsync(Kind.Reference, Kind.Reference);
        rig.Before(["old PUT hold", "new POST pull"], rig.Old.Restart);

        await RefusesAsync(rig, "its hold may have run out");
    }

    [Fact]
    public async Task New_pop3_ids_are_refused_before_the_hold_unless_the_operator_accepts_them()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        rig.New.UidlFormat = (validity, uid) => $"{validity}.{uid}";

        await RefusesAsync(rig, "2 of 2 messages would get another POP3 id");
        Assert.DoesNotContain("old doveadm kick", rig.Network.Requests);

        await rig.DoAsync(Move with { AcceptNewUidls = true });
        Assert.Equal("new", await rig.WhereAsync());
    }

    [Fact]
    public async Task A_wrong_password_for_doveadm_is_named()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        ((MemoryDovecot)rig.New).DoveadmPassword = "other";

        await RefusesAsync(rig, "new refuses the password in Admin:DoveadmPasswordFile");
    }

    [Fact]
    public async Task A_plain_imap_server_takes_no_users()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Imap);

        await RefusesAsync(rig, "--via COMMAND");
    }

    [Fact]
    public async Task A_name_with_a_wildcard_never_reaches_doveadm()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);

        Assert.Contains("wildcards", await rig.FailAsync(Move with { User = "a*@example.org" }));

        Assert.Empty(rig.Network.Requests);
    }

    [Fact]
    public async Task What_a_reference_store_cannot_take_is_named_before_the_copy()
    {
        await using var rig = await StartAsync(Kind.Imap, Kind.Reference);
        var stored = rig.Old.Disk[Alice];

        rig.Old.Open(Alice, new string('x', 501));
        await RefusesAsync(rig, "cannot have a folder with the name");

        var many = Enumerable.Range(0, UserScripts.MaxCount + 1).ToImmutableDictionary(number => $"s{number}", _ => "keep;");
        rig.Old.Disk[Alice] = stored with { Scripts = new(many, "") };
        await RefusesAsync(rig, "more or larger Sieve scripts");

        rig.Old.Disk[Alice] = stored with { Scripts = new(UserScripts.None.Texts.Add("odd", "unknown;"), "odd") };
        Assert.Contains("The Sieve script 'odd' will not run at new", await rig.DoAsync(Move with { DryRun = true }));
        Assert.Empty(rig.New.Snapshot());
    }

    private static async Task RefusesAsync(MoveRig rig, string reason)
    {
        Assert.Contains(reason, await rig.FailAsync(Move with { Purge = true }));
        Assert.Equal(("old", "a b"), (await rig.WhereAsync(), rig.Old.Bodies(Alice)));
        Assert.True(rig.Old.Admit(Alice));
    }
}
