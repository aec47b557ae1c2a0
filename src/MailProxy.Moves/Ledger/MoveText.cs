using System.Diagnostics.CodeAnalysis;

namespace MailProxy.Moves.Ledger;

/// <summary>Reads and writes the JSON text of a move's record in Consul.</summary>
internal static class MoveText
{
    private const int MaxBytes = 16 * 1024;
    private const int MaxTextLength = 4_096;

    // The longest address (RFC 5321, section 4.5.3.1): 64 octets for the local part, 1 for the @ and 255 for the domain.
    private const int MaxUserLength = 320;

    public static byte[] Write(MoveRecord move) => JsonSerializer.SerializeToUtf8Bytes(
        new MoveDocument(
            move.User, move.From, move.To, NameOf(move.Step), move.Started, move.Operator, move.Undo, move.Epoch, move.Via, move.Pinned, move.Planned,
            move.Purge, move.Server, move.FromServer, NameOf(move.FromKind), NameOf(move.ToKind)),
        MovesJson.Default.MoveDocument);

    /// <summary>The name of a step in Consul and in the output of commands.</summary>
    public static string NameOf(MoveStep step) => step.ToString().ToLowerInvariant();

    public static bool TryRead(string id, ReadOnlySpan<byte> value, [NotNullWhen(true)] out MoveRecord? move, [NotNullWhen(false)] out string? problem)
    {
        move = null;
        problem = ConsulKeys.IdProblem(id) ?? (value.Length > MaxBytes ? $"the value has {value.Length} bytes; {MaxBytes} are possible" : null);
        if (problem is not null || !OperatorText.TryRead(value, out var text, out problem)
            || !OperatorText.TryReadJson(text, MovesJson.Default.MoveDocument, out var document, out problem))
        {
            return false;
        }

        problem = Problem(document);
        if (problem is not null)
        {
            return false;
        }

        move = new MoveRecord(
            id, document.User!, document.From!, document.To!, Enum.Parse<MoveStep>(document.Step!, ignoreCase: true), document.Started ?? default,
            PrintableText.Of(document.Operator ?? "somebody"))
        {
            Undo = document.Undo,
            Epoch = Math.Max(1, document.Epoch),
            Via = document.Via is null ? null : PrintableText.Of(document.Via),
            FromKind = KindOf(document.FromKind)!.Value,
            ToKind = KindOf(document.ToKind)!.Value,
            Pinned = document.Pinned,
            Planned = document.Planned,
            Purge = document.Purge,
            Server = document.Server is null ? null : PrintableText.Of(document.Server),
            FromServer = document.FromServer is null ? null : PrintableText.Of(document.FromServer),
        };
        return true;
    }

    private static string? NameOf(StoreKind kind) => kind == StoreKind.Reference ? null : kind.ToString().ToLowerInvariant();

    private static StoreKind? KindOf(string? name) => Enum.GetValues<StoreKind>().Where(kind => NameOf(kind) == name).Cast<StoreKind?>().FirstOrDefault();

    private static string? Problem(MoveDocument document) =>
        document.User is not { Length: > 0 and <= MaxUserLength } || document.User.Any(char.IsControl) ? "user is missing, or is not a user name"
        : StoreId.Problem(document.From ?? "") ?? StoreId.Problem(document.To ?? "")
        ?? (document.From == document.To && document.Server is null ? "from and to are the same store" : null)
        ?? (document.From != document.To && document.Server is not null ? "a move to another store names no server" : null)
        ?? (Enum.GetValues<MoveStep>().Any(step => NameOf(step) == document.Step) ? null : "this version does not know the step")
        ?? (KindOf(document.FromKind) is null || KindOf(document.ToKind) is null ? "this version does not know the kind of store" : null)
        ?? (document.Via is { Length: > MaxTextLength } || document.Operator is { Length: > MaxTextLength }
            ? $"a text is longer than {MaxTextLength} characters" : null);
}

/// <summary>The JSON value of the Consul key <c>mailproxy/moves/ID</c>.</summary>
internal sealed record MoveDocument(
    string? User, string? From, string? To, string? Step, DateTimeOffset? Started, string? Operator, bool Undo, int Epoch, string? Via, bool Pinned,
    bool Planned, bool Purge, string? Server = null, string? FromServer = null, string? FromKind = null, string? ToKind = null);
