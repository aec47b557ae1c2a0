namespace MailProxy.Operations.Stores;

public sealed record SlotsRequest : Request<SlotsAnswer>;

/// <param name="Stores">Null if there is no slot table.</param>
public sealed record SlotsAnswer(int Count, long Epoch, IReadOnlyList<SlotShare>? Stores) : Answer
{
    internal override string ToText()
    {
        if (Stores is null)
        {
            return "There is no slot table: users are routed by pins, by their home in the directory or by their domain. To create one: mailproxy slots rebalance --add STORE,STORE";
        }

        var lines = Stores.Select(store => string.Create(
            CultureInfo.InvariantCulture, $"  {store.Store,-20} {store.Slots,6} slots  {100 * store.Share,5:0.0} %  weight {store.Weight}  {store.Ranges}"));
        var unassigned = Count - Stores.Sum(store => store.Slots);
        return string.Join(
            '\n', [$"{Count} slots, epoch {Epoch}", .. lines,
                .. unassigned > 0 ? [$"  {unassigned} slots have no store: their users cannot log in"] : Array.Empty<string>()]);
    }
}

/// <param name="Share">The store's fraction of all slots, from 0 to 1.</param>
/// <param name="Ranges">The store's slots as text, such as <c>0-99, 200-299</c>.</param>
public sealed record SlotShare(string Store, int Slots, double Share, int Weight, string Ranges);
