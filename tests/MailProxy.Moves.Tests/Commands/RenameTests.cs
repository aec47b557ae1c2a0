using MailProxy.Operations.Locating;
using MailProxy.Operations.OldCopies;
using static MailProxy.Moves.Tests.MoveRig;

namespace MailProxy.Moves.Tests.Commands;

/// <summary>Alice has got a new name in the directory, and her mail is still under the old one.</summary>
public sealed class RenameTests
{
    private const string Renamed = "alice.new@example.org";

    private static readonly LocateRequest All = new() { All = true };
    private static readonly MergeUserRequest Merge = new() { User = Renamed, From = "old", OldName = Alice };
    private static readonly EraseUserRequest Erase = new() { User = Alice, Confirm = Alice };

    public static TheoryData<Kind> Kinds => [Kind.Reference, Kind.Mdbox, Kind.Maildir];

    [Theory, MemberData(nameof(Kinds))]
    public async Task The_command_that_locate_prints_for_an_alias_brings_the_mail_at_the_same_store(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        Rename(rig, isAlias: true);
        const string Command = $"mailproxy user merge {Renamed} --from old --old-name {Alice}";
        Assert.Contains(Command, await rig.FailAsync(new LocateRequest { User = Alice }));
        Assert.Contains(Command, await rig.FailAsync(All));

        await rig.DoAsync(Merge);

        Assert.Equal(("a b", "w"), (rig.Old.Bodies(Renamed), rig.Old.Bodies(Renamed, "Work")));
        await rig.DoAsync(All);
        Assert.Matches($"(?s)^{Renamed}: right.*mailproxy user erase {Alice}", await rig.DoAsync(new LocateRequest { User = Alice }));
        rig.Old.Expunge(Renamed, 1);
        await rig.DoAsync(Merge);
        await rig.DoAsync(Erase);
        Assert.Equal(("b", ""), (rig.Old.Bodies(Renamed), rig.Old.Bodies(Alice)));
        await rig.DoAsync(All);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_name_that_is_gone_is_merged_from_another_store_and_its_earlier_copy_counts_as_merged(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        await rig.DoAsync(Move);
        Rename(rig, isAlias: false);
        Assert.Contains("a-renamed-user", await rig.FailAsync(All));

        await rig.DoAsync(Merge with { From = "new" });

        Assert.Equal("a b", rig.Old.Bodies(Renamed));
        await rig.DoAsync(All);
    }

    [Fact]
    public async Task Mail_that_reaches_the_old_name_after_the_merge_is_found_and_merged()
    {
        await using var rig = await StartAsync(Kind.Mdbox, Kind.Mdbox);
        Rename(rig, isAlias: true);
        await rig.DoAsync(Merge);
        rig.Old.Deliver(Alice, "late");

        Assert.Contains("hidden", await rig.FailAsync(All));
        await rig.DoAsync(Merge);

        Assert.Equal("a b late", rig.Old.Bodies(Renamed));
        await rig.DoAsync(All);
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task The_mail_of_a_name_that_is_still_a_user_is_never_taken(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);

        Assert.Contains("is still a user", await rig.FailAsync(Merge));
        Assert.Contains("is still a user", await rig.FailAsync(new RestoreSetAsideRequest { User = Renamed, OldName = Alice }));
        Assert.Contains("a path or a pattern", await rig.FailAsync(Merge with { OldName = "a*@example.org" }));

        Assert.Equal("", rig.Old.Bodies(Renamed));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task The_files_of_an_erased_old_name_are_restored_to_the_new_one(Kind kind)
    {
        await using var rig = await StartAsync(kind, kind);
        Rename(rig, isAlias: true);
        await rig.DoAsync(Erase);
        Assert.Contains($"restore {Renamed} --old-name {Alice}", await rig.FailAsync(new RestoreSetAsideRequest { User = Alice }));

        await rig.DoAsync(new RestoreSetAsideRequest { User = Renamed, OldName = Alice });

        Assert.Equal(("a b", "w"), (rig.Old.Bodies(Renamed), rig.Old.Bodies(Renamed, "Work")));
    }

    private static void Rename(MoveRig rig, bool isAlias)
    {
        rig.Users.Known = [Renamed];
        rig.Users.Listed = rig.Users.Known;
        if (isAlias)
        {
            rig.Users.Aliases[Alice] = Renamed;
        }
    }
}
