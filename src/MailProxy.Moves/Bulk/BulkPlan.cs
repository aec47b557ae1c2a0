using MailProxy.Runtime;

namespace MailProxy.Moves.Bulk;

/// <summary>The users and slots that a bulk move is going to move.</summary>
/// <param name="Title">A sentence that tells the operator what is to be moved.</param>
internal sealed record BulkPlan(string Title)
{
    // Text output lists at most this many of the users who cannot be moved. With --json, the output lists all of these users.
    private const int RefusedLines = 20;

    // The same for what a dry run says of single users.
    private const int FindingLines = 100;

    public IReadOnlyList<SlotMove> Slots { get; init; } = [];

    public int SlotCount { get; init; }

    /// <summary>True if the operator has named the slots by their numbers, which a split would change.</summary>
    public bool NamesSlots { get; init; }

    /// <summary>The stores' new weights in the slot table, or null if the weights do not change.</summary>
    public IReadOnlyDictionary<string, int>? Weights { get; init; }

    /// <summary>Users who are at an old store because their slot (group of users) is assigned to that store.</summary>
    public IReadOnlyList<Resident> SlotResidents { get; init; } = [];

    /// <summary>Moves that an earlier command planned or began, but did not finish.</summary>
    public IReadOnlyList<Relocation> Interrupted { get; init; } = [];

    /// <summary>Users who are routed to the old store by a pin (per-user route), by the directory, or by the route of their domain.</summary>
    public IReadOnlyList<Relocation> Others { get; init; } = [];

    public IReadOnlyList<Resident> Refused { get; init; } = [];

    public IReadOnlyList<Relocation> Users()
    {
        var targets = Slots.ToDictionary(move => move.Slot, move => move.To);
        return [.. Interrupted, .. SlotResidents.Select(resident => resident.MoveWithSlot(targets, SlotCount)).OfType<Relocation>(), .. Others];
    }

    public void Show(BulkMoveReport report, int rate, IReadOnlyList<string> remarks, DryRunFindings findings)
    {
        var users = Users();
        var stores = Slots.Select(move => move.To).Concat(users.Select(user => user.To)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Select(store => (Store: store, Slots: Slots.Where(move => move.To == store).ToList(), Users: users.Where(user => user.To == store).ToList()))
            .ToList();
        var least = rate > 0 ? TimeSpan.FromMinutes((double)users.Count / rate) : (TimeSpan?)null;

        // Stores without a move API tell no sizes.
        var isSized = users.Any(user => user.Octets > 0);
        string SizeOf(IEnumerable<Relocation> moves) => isSized ? $", {Amount.Size(moves.Sum(user => user.Octets))}" : "";
        var messages = isSized ? string.Create(CultureInfo.InvariantCulture, $", {Amount.Of(users.Sum(user => user.Messages), "message")}") : "";
        var lines = new List<string>
        {
            Title,
            string.Create(
                CultureInfo.InvariantCulture,
                $"  {Amount.Of(users.Count, "user")}{messages}{SizeOf(users)} move{(least is { } span ? $"; at {rate} users per minute this takes at least {BulkMoveReport.Span(span)}" : "; an estimate of the time follows after the first moves")}"),
        };
        lines.AddRange(stores.Select(store => string.Create(
            CultureInfo.InvariantCulture,
            $"  to {store.Store}: {Amount.Of(store.Users.Count, "user")}{SizeOf(store.Users)}; {store.Slots.Count} slots{(store.Slots.Count > 0 ? $" ({Ranges(store.Slots)})" : "")}")));
        lines.AddRange(Refused.Take(RefusedLines).Select(resident => $"  cannot be moved: {resident.User}: {resident.Problem}"));
        if (Refused.Count > RefusedLines)
        {
            lines.Add($"  and {Refused.Count - RefusedLines} more, which --json lists");
        }

        List<string> notes = [.. remarks, .. findings.Notes()];
        lines.AddRange(notes.Take(FindingLines).Select(note => $"  {note}"));
        if (notes.Count > FindingLines)
        {
            lines.Add($"  and {notes.Count - FindingLines} more, which --json lists");
        }

        if (findings.Users > 0)
        {
            lines.AddRange(findings.Summary());
        }

        report.Tell(string.Join('\n', lines), new BulkMovePlan(
            Title, users.Count, users.Sum(user => user.Messages), users.Sum(user => user.Octets), Slots.Count, least?.TotalSeconds,
            [
                .. stores.Select(
                    store => new BulkMoveTarget(store.Store, store.Users.Count, store.Users.Sum(user => user.Octets), store.Slots.Count, Ranges(store.Slots))),
            ],
            [.. Refused.Select(resident => new UnmovedUser(resident.User, resident.Problem))])
        { Notes = notes.Count == 0 ? null : notes, Causes = findings.Users == 0 ? null : findings.Causes() });
    }

    // Writes slot numbers as ranges, for example "0-99, 200".
    private static string Ranges(IEnumerable<SlotMove> moves)
    {
        var runs = new List<(int From, int To)>();
        foreach (var slot in moves.Select(move => move.Slot).Order())
        {
            if (runs.Count > 0 && runs[^1].To == slot - 1)
            {
                runs[^1] = (runs[^1].From, slot);
            }
            else
            {
                runs.Add((slot, slot));
            }
        }

        return string.Join(", ", runs.Select(run => run.From == run.To ? $"{run.From}" : $"{run.From}-{run.To}"));
    }
}
