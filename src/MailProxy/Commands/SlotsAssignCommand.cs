namespace MailProxy.Commands;

/// <summary><c>mailproxy slots assign FROM-TO STORE</c>: gives a range of slots (groups of users) to a store, and moves their users to that store.</summary>
internal static class SlotsAssignCommand
{
    public static Command Create()
    {
        var range = new Argument<string>("FROM-TO") { Description = "A range of slots, both ends included, or one slot." };
        var store = new Argument<string>("STORE") { Description = "The store that gets the slots." };
        var arguments = new BulkMoveArguments();
        var command = new Command("assign", "Move a range of slots to a store, with their users.") { range, store };
        arguments.AddTo(command);
        range.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && TryRange(token.Value) is null)
            {
                result.AddError($"'{token.Value}' is not a range of slots: write 0-99 or 7.");
            }
        });
        store.Validators.Add(CommandChecks.StoreIdCheck("STORE"));
        command.SetAction((parsed, hangUp) => BulkMoveRunner.RunAsync(arguments, parsed, (context, request, report, finish, stop) =>
        {
            var (from, to) = TryRange(parsed.GetRequiredValue(range))!.Value;
            var slots = new SlotRequest(new Dictionary<string, int>(), [], (from, to, parsed.GetRequiredValue(store)));
            return new SlotRebalance(context, slots, request, report).RunAsync(finish, stop);
        }, hangUp));
        return command;
    }

    private static (int From, int To)? TryRange(string text)
    {
        int? Number(string digits) => int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
        return text.Split('-') switch
        {
            [var one] when Number(one) is { } slot => (slot, slot),
            [var first, var last] when Number(first) is { } from && Number(last) is { } to && from <= to => (from, to),
            _ => null,
        };
    }
}
