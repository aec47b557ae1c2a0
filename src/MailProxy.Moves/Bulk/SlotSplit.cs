namespace MailProxy.Moves.Bulk;

/// <summary>Decides whether slots are split before they move. All users of a moving slot have a pin at the same time, and every proxy reads all pins.</summary>
internal static class SlotSplit
{
    private const int MostUsers = 2_000;

    // Consul takes 512 KiB. The rest is left for the ranges that moves add.
    private const int MostOctets = 400_000;

    /// <summary>Returns the number of parts for each slot, which is 1 for no split, and what the operator must know.</summary>
    /// <param name="largest">The number of users in the largest slot that moves.</param>
    /// <param name="obstacle">The reason why this command may not split slots, or null.</param>
    public static (int Parts, string? Note) Of(SlotTable table, int largest, string? obstacle)
    {
        if (largest <= MostUsers)
        {
            return (1, null);
        }

        var (parts, octets) = (1, SlotTableParser.Write(table).Length);
        while (obstacle is null && largest / parts > MostUsers / 2 && table.Count * parts * 2 <= SlotTableParser.MaxCount && octets * parts * 2L <= MostOctets)
        {
            parts *= 2;
        }

        return (parts, parts > 1
            ? $"A slot has {largest} users, so the {table.Count} slots are first split into {table.Count * parts}. No user changes store by that."
            : $"A slot has {largest} users, who will all have a pin at the same time. The slots are not split: {obstacle ?? "the table would be too large"}.");
    }
}
