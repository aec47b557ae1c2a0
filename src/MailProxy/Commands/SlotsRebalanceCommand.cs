namespace MailProxy.Commands;

/// <summary>
/// <c>mailproxy slots rebalance</c>: gives each store its share of the slots (groups of users), and moves the users of each slot that gets a new store. See
/// docs/moving-users.md.
/// </summary>
internal static class SlotsRebalanceCommand
{
    public static Command Create()
    {
        var add = BulkMoveArguments.Stores("--add", "Stores that have no slots yet and are to get some, separated by commas.");
        var weights = BulkMoveArguments.Weights(
            "Weights by store, STORE=WEIGHT separated by commas. 0 takes all slots away. The slot table keeps them. Default: the weights in the table, or 1.");
        var arguments = new BulkMoveArguments();
        var command = new Command(
            "rebalance", "Spread the slots over the stores by weight, with their users. As few slots as possible move. May be interrupted at any time.")
        {
            add, weights,
        };
        arguments.AddTo(command);
        command.SetAction((parsed, hangUp) => BulkMoveRunner.RunAsync(arguments, parsed, (context, request, report, finish, stop) =>
        {
            var slots = new SlotRequest(BulkMoveArguments.WeightsOf(parsed.GetValue(weights)), BulkMoveArguments.Split(parsed.GetValue(add)), null);
            return new SlotRebalance(context, slots, request, report).RunAsync(finish, stop);
        }, hangUp));
        return command;
    }
}
