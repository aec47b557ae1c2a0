using MailProxy.Routing.Rules;

namespace MailProxy.Moves.Tests.Steps;

public sealed class MoveMachineTests
{
    [Fact]
    public void The_old_store_is_fenced_before_the_new_one_is_activated_and_the_route_changes_last()
    {
        var order = Enum.GetValues<MoveStep>().SelectMany(MoveMachine.Actions).ToList();

        Assert.True(order.IndexOf(MoveAction.AwaitProxies) < order.IndexOf(MoveAction.HoldSource));
        Assert.True(order.IndexOf(MoveAction.CopyRest) < order.IndexOf(MoveAction.FenceSource));
        Assert.True(order.IndexOf(MoveAction.FenceSource) < order.IndexOf(MoveAction.Activate));
        Assert.All(Enum.GetValues<MoveStep>().Where(step => step < MoveStep.Finishing), step => Assert.Equal("store-1", MoveMachine.PinOf(Record(step)).Store));
        Assert.Equal(new Pin("store-2"), MoveMachine.PinOf(Record(MoveStep.Finishing)));
    }

    [Fact]
    public void The_pin_is_held_at_exactly_the_steps_where_the_user_waits() =>
        Assert.All(Enum.GetValues<MoveStep>(), step => Assert.Equal(MoveMachine.IsHeld(step), MoveMachine.PinOf(Record(step)).State == PinState.Held));

    // While the mail is copied, the user's route (pin) must still name the old server. Otherwise new logins would go to the user's default server, while
    // sessions continue on the old one.
    [Fact]
    public void A_user_who_is_pinned_to_a_server_stays_there_until_the_hold()
    {
        var move = Record(MoveStep.Copying) with { From = "shared", To = "shared", FromServer = "mail-3", Server = "mail-2" };
        Assert.Equal("mail-3", MoveMachine.PinOf(move).Server);
        Assert.Equal("mail-2", MoveMachine.PinOf(move with { Step = MoveStep.Finishing }).Server);
    }

    [Fact]
    public void Undoing_begins_with_the_copy_and_ends_with_the_route()
    {
        foreach (var step in Enum.GetValues<MoveStep>().Where(MoveMachine.MayUndo))
        {
            var actions = MoveMachine.UndoActions(step);
            Assert.Equal(MoveAction.DropCopy, actions[0]);
            Assert.Equal(MoveAction.Restore, actions[^1]);
            Assert.False(MoveMachine.MayFailInUndo(MoveAction.Unfence, step));
        }

        Assert.False(MoveMachine.MayFailInUndo(MoveAction.DropCopy, MoveStep.Activating));
        Assert.Throws<ArgumentOutOfRangeException>(() => MoveMachine.UndoActions(MoveStep.Finishing));
    }

    [Fact]
    public void Resuming_at_the_fence_copies_the_rest_again() =>
        Assert.Equal([MoveAction.HoldSource, MoveAction.CopyRest, MoveAction.FenceSource], MoveMachine.ResumeActions(MoveStep.Fencing));

    private static MoveRecord Record(MoveStep step) => new("m1", "alice@example.org", "store-1", "store-2", step, default, "test");
}
