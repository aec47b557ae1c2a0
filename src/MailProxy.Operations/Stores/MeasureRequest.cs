using MailProxy.Moves.Room;

namespace MailProxy.Operations.Stores;

public sealed record MeasureRequest : Request<MeasureAnswer>
{
    [Argument("STORE", "The store to measure. Default: every store that is neither offline nor a reference store.")]
    public string? Store { get; init; }

    [Option("A store that has lost most of its mail is as it should be.")]
    public bool AcceptLoss { get; init; }
}

public sealed record MeasureAnswer(IReadOnlyDictionary<string, StoreRoom> Stores) : Answer
{
    internal override int ExitCode => Stores.Values.Any(room => room.Mail?.BeforeLoss is not null) ? 1 : base.ExitCode;

    internal override string ToText() => Stores.Count == 0
        ? "There is nothing to measure: reference stores tell their figures themselves."
        : string.Join('\n', Stores.Select(one => TextOf(one.Key, one.Value)));

    private static string TextOf(string store, StoreRoom room) =>
        $"{store}: {room.Users} users, {RoomOperations.Size(room.Octets) ?? "unknown size"}, {RoomOperations.Size(room.FreeOctets) ?? "unknown space"} free"
        + (room.OldOctets > 0 ? $", {RoomOperations.Size(room.OldOctets)} in old copies" : "")
        + (RoomReading.LossAt(store, room) is { } loss ? $"\n{Status.MailLosses.SentenceOf(loss)}" : "");
}

public sealed record SuggestRequest : Request<SuggestAnswer>;

public sealed record SuggestAnswer(string Store, long FreeOctets) : Answer
{
    internal override string ToText() => Store;
}
