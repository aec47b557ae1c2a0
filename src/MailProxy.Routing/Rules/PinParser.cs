namespace MailProxy.Routing.Rules;

/// <summary>
/// Reads and writes the value of a pin, the Consul key that names the store of one user:
/// <code>
/// pin  = store-id                       ; plain text; white space, a byte order mark and quotes around it are ignored
///      / {"store": store-id, "state": "active" / "held", "moving": store-id, "move": text, "server": text}
///                                       ; all but store may be absent
/// </code>
/// </summary>
internal static class PinParser
{
    // The ids of moves are UUIDs or short names.
    private const int MaxMoveLength = 128;

    // A name in DNS is not longer than this.
    private const int MaxServerLength = 253;

    public static bool TryParse(ReadOnlySpan<byte> value, [NotNullWhen(true)] out Pin? pin, [NotNullWhen(false)] out string? problem)
    {
        pin = null;
        if (!OperatorText.TryReadWord(value, out var text, out problem))
        {
            return false;
        }

        if (!text.StartsWith('{'))
        {
            problem = StoreId.Problem(text);
            pin = problem is null ? new Pin(text) : null;
            return problem is null;
        }

        return TryParseJson(text, out pin, out problem);
    }

    public static string WriteText(Pin pin) => IsPlain(pin) ? pin.Store : Encoding.UTF8.GetString(Write(pin));

    /// <summary>Writes only the store id if the pin has no other values, and JSON otherwise.</summary>
    public static byte[] Write(Pin pin) => IsPlain(pin)
        ? Encoding.UTF8.GetBytes(pin.Store)
        : JsonSerializer.SerializeToUtf8Bytes(
            new PinDocument
            {
                Store = pin.Store,
                State = pin.State == PinState.Held ? "held" : "active",
                Moving = pin.Moving,
                Move = pin.Move,
                Server = pin.Server,
            },
            RoutingJson.Default.PinDocument);

    private static bool IsPlain(Pin pin) => pin is { State: PinState.Active, Moving: null, Move: null, Server: null };

    private static bool TryParseJson(string text, out Pin? pin, out string? problem)
    {
        pin = null;
        if (!OperatorText.TryReadJson(text, RoutingJson.Default.PinDocument, out var document, out problem))
        {
            return false;
        }

        problem = StoreId.Problem(document.Store ?? "")
            ?? (document.Moving is null ? null : StoreId.Problem(document.Moving))
            ?? (document.Move is { Length: > MaxMoveLength } ? $"move is longer than {MaxMoveLength} characters" : null)
            ?? (document.Server is { } server && (server.Length is 0 or > MaxServerLength || server.Any(char.IsControl)) ? "server is empty or too long" : null)
            ?? (document.State is null or "active" or "held" ? null : "state is neither \"active\" nor \"held\"");
        if (problem is not null)
        {
            return false;
        }

        pin = new Pin(document.Store!, document.State == "held" ? PinState.Held : PinState.Active, document.Moving, document.Move)
        {
            Server = document.Server,
        };
        return true;
    }
}

/// <summary>The JSON form of a pin in Consul.</summary>
internal sealed record PinDocument
{
    public string? Store { get; init; }

    public string? State { get; init; }

    public string? Moving { get; init; }

    public string? Move { get; init; }

    public string? Server { get; init; }
}
