namespace MailProxy.Routing.Rules;

/// <summary>Refuses a new slot table that looks like a mistake.</summary>
internal static class SlotChange
{
    /// <summary>Says why a new slot table is refused, or returns null if the table is accepted.</summary>
    public static string? Problem(SlotTable inForce, SlotTable next) => CountProblem(inForce.Count, next) ?? LossProblem(inForce, next);

    /// <summary>
    /// Checks only the new table's number of slots, and returns null if that number is accepted. This check also works for a caller that knows the current
    /// number of slots but not the current table.
    /// </summary>
    public static string? CountProblem(int inForce, SlotTable next) => next.Count == inForce || next.CountWas == inForce || IsSplitAgain(inForce, next)
        ? null
        : $"its count is {next.Count}, the current one {inForce}: nearly every user would get another slot. If that is right, add \"countWas\":{inForce}";

    // A proxy that was stopped may have missed several splits.
    private static bool IsSplitAgain(int inForce, SlotTable next) =>
        inForce > 0 && next.CountWas is > 0 and var was && was % inForce == 0 && next.Count > was && next.Count % was == 0;

    private static string? LossProblem(SlotTable inForce, SlotTable next)
    {
        if (next.Count != inForce.Count)
        {
            var hadAll = Enumerable.Range(0, inForce.Count).All(slot => inForce.StoreOf(slot) is not null);
            var empty = Enumerable.Range(0, next.Count).Where(slot => next.StoreOf(slot) is null).ToList();
            return hadAll && empty.Count > 0 ? $"{empty.Count} slots have no store, the first is {empty[0]}; in the current table every slot has one" : null;
        }

        var lost = Enumerable.Range(0, next.Count).Where(slot => next.StoreOf(slot) is null && inForce.StoreOf(slot) is not null).ToList();
        return lost.Count == 0
            ? null : $"{lost.Count} slots would lose their store, the first is {lost[0]} of {inForce.StoreOf(lost[0])}: their users could not log in";
    }
}
