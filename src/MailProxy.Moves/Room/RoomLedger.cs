namespace MailProxy.Moves.Room;

/// <summary>Keeps the last measurement of each store that is no reference store in <c>mailproxy/room/STORE</c>, so that proxies can show it.</summary>
internal sealed class RoomLedger(RetryingConsul consul)
{
    public async Task<IReadOnlyDictionary<string, StoreRoom>> ListAsync(CancellationToken stop)
    {
        var rooms = new Dictionary<string, StoreRoom>();
        foreach (var pair in await consul.ListAsync(consul.Keys.Rooms, stop))
        {
            if (OperatorText.TryRead(pair.Value, out var text, out _) && OperatorText.TryReadJson(text, MovesJson.Default.StoreRoom, out var room, out _))
            {
                rooms[pair.Key[consul.Keys.Rooms.Length..]] = room;
            }
        }

        return rooms;
    }

    public Task RequireRightAsync(string store, CancellationToken stop) => consul.RequireRightAsync(consul.Keys.Rooms, store, stop);

    public Task WriteAsync(string store, StoreRoom room, CancellationToken stop) => consul.RunAsync(
        () => consul.Client.Kv.PutAsync(consul.Keys.Rooms + store, JsonSerializer.SerializeToUtf8Bytes(room, MovesJson.Default.StoreRoom), stop), stop);
}
