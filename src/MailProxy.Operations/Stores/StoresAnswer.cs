namespace MailProxy.Operations.Stores;

public sealed record StoresAnswer(IReadOnlyList<StoreAnswer> Stores, IReadOnlyList<UnansweredProxy> Unanswered) : Answer
{
    internal override IReadOnlyList<UnansweredProxy> Silent => Unanswered;

    internal override string ToText()
    {
        var table = new TextTable("STORE", "ADDRESS", "PORTS", "HEALTH", "OPERATOR", "SESSIONS", "USERS", "MAIL", "FREE", "OLD", "DETAIL");
        foreach (var store in Stores)
        {
            table.Add(
                store.Id,
                store.Address,
                string.Join(' ', store.Ports.Select(port => $"{port.Key}:{port.Value.ToString(CultureInfo.InvariantCulture)}")),
                store.Health.ToString().ToLowerInvariant(),
                store.Operator?.ToString().ToLowerInvariant(),
                store.Sessions.ToString(CultureInfo.InvariantCulture),
                store.Room?.Users?.ToString(CultureInfo.InvariantCulture),
                RoomOperations.Size(store.Room?.Octets),
                RoomOperations.Size(store.Room?.FreeOctets),
                RoomOperations.Size(store.Room?.OldOctets),
                string.Join("; ", store.Unreachable.Prepend(store.Detail).Where(text => text.Length > 0)));
        }

        return table.ToString();
    }
}
