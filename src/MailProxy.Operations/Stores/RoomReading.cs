using MailProxy.Moves.Room;
using MailProxy.Operations.Status;

namespace MailProxy.Operations.Stores;

/// <summary>How full the stores are. A store that was never measured is in neither list.</summary>
/// <param name="Unknown">The reason, for each store whose figures could not be read. Its key is empty if Consul has failed.</param>
internal sealed record RoomReading(IReadOnlyDictionary<string, StoreRoom> Rooms, IReadOnlyDictionary<string, string> Unknown)
{
    // A store is soon full if less than a tenth of its room is left, or less than this.
    private const long LittleRoom = 1_000_000_000;

    public static RoomReading None { get; } = new(new Dictionary<string, StoreRoom>(), new Dictionary<string, string>());

    public static Finding? LossAt(string store, StoreRoom room) =>
        MailLosses.Find(store, room.Mail, $"stores measure {MoveApi.ShellWord.Of(store)}");

    public RoomReading Of(IReadOnlyList<StoreNode> stores)
    {
        var ids = stores.Select(store => store.Id).Append("").ToHashSet();
        return new(Rooms.Where(room => ids.Contains(room.Key)).ToDictionary(), Unknown.Where(one => ids.Contains(one.Key)).ToDictionary());
    }

    public IEnumerable<Finding> Findings()
    {
        foreach (var (store, room) in Rooms)
        {
            if (room.FreeOctets < Math.Max(LittleRoom, (room.Octets ?? 0) / 9))
            {
                yield return ProblemKinds.StoreFilling.At(store, $"{RoomOperations.Size(room.FreeOctets)} are left");
            }

            if (LossAt(store, room) is { } loss)
            {
                yield return loss;
            }
        }

        foreach (var (store, reason) in Unknown)
        {
            yield return ProblemKinds.NotChecked.At(store, SentenceOf(store, reason));
        }
    }

    /// <summary>For a command whose answer lacks these figures.</summary>
    public async Task TellUnknownAsync(TextWriter notes)
    {
        foreach (var (store, reason) in Unknown)
        {
            await notes.WriteLineAsync(ControlCharacters.Escape(SentenceOf(store, reason)));
        }
    }

    private static string SentenceOf(string store, string reason) =>
        $"The free space of {(store.Length > 0 ? store : "the measured stores")} is not known: {reason}";
}
