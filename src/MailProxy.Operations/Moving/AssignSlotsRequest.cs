using MailProxy.Moves.Bulk;

namespace MailProxy.Operations.Moving;

public sealed record AssignSlotsRequest : BulkRequest
{
    [Argument("FROM-TO", "A range of slots, both ends included, or one slot.")]
    public required string Range { get; init; }

    [Argument("STORE", "The store that gets the slots.")]
    public required string Store { get; init; }

    internal override string? Problem() =>
        TryRange(Range) is null ? $"'{Range}' is not a range of slots: write 0-99 or 7." : StoresProblem("STORE", [Store]) ?? base.Problem();

    internal static (int From, int To)? TryRange(string text)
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
