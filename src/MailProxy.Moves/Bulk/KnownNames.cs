namespace MailProxy.Moves.Bulk;

/// <summary>The names that one store has listed for this command, so that each batch of slots finds its users without a new list.</summary>
internal sealed class KnownNames
{
    private readonly HashSet<string> _all = new(StringComparer.Ordinal);
    private readonly Dictionary<int, List<string>> _bySlot = [];
    private int _slotCount;

    /// <summary>The store's mark of the latest list, or null if it gives none.</summary>
    public string? Mark { get; set; }

    public void Add(IEnumerable<string> names) => Sort([.. names.Where(_all.Add)]);

    public IEnumerable<string> InSlots(IEnumerable<int> slots, int slotCount)
    {
        if (slotCount != _slotCount)
        {
            _slotCount = slotCount;
            _bySlot.Clear();
            Sort(_all);
        }

        return slots.SelectMany(slot => _bySlot.GetValueOrDefault(slot) ?? []);
    }

    private void Sort(IReadOnlyCollection<string> names)
    {
        foreach (var name in _slotCount == 0 ? [] : names)
        {
            var slot = SlotHash.SlotOf(name, _slotCount);
            (_bySlot[slot] = _bySlot.GetValueOrDefault(slot) ?? []).Add(name);
        }
    }
}
