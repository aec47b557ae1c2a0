using MailProxy.Moves.Room;

namespace MailProxy.Operations.Stores;

public sealed record MeasureRequest : Request<MeasureAnswer>
{
    [Argument("STORE", "The store to measure. Default: every store that is neither offline nor a reference store.")]
    public string? Store { get; init; }
}

public sealed record MeasureAnswer(IReadOnlyDictionary<string, StoreRoom> Stores) : Answer
{
    internal override string ToText() => Stores.Count == 0 ? "There is nothing to measure: reference stores tell their figures themselves." : string.Join(
        '\n', Stores.Select(one => $"{one.Key}: {one.Value.Users} users, {RoomOperations.Size(one.Value.Octets) ?? "unknown size"}, "
            + $"{RoomOperations.Size(one.Value.FreeOctets) ?? "unknown space"} free"
            + (one.Value.OldOctets > 0 ? $", {RoomOperations.Size(one.Value.OldOctets)} in old copies" : "")));
}

public sealed record SuggestRequest : Request<SuggestAnswer>;

public sealed record SuggestAnswer(string Store, long FreeOctets) : Answer
{
    internal override string ToText() => Store;
}
