using MailProxy.Protocols.Pop3;

namespace MailProxy.Proxy.Pop3;

/// <summary>A store's answer to CAPA (RFC 2449 5).</summary>
internal sealed class Pop3Offers(List<string> lines)
{
    private const int MaxLines = 100;

    public static Pop3Offers None { get; } = new([]);

    /// <summary>Returns <see cref="None"/> if the store does not know CAPA, and null if its answer is missing or invalid.</summary>
    public static async ValueTask<Pop3Offers?> ReadAsync(ProtocolConnection store, CancellationToken cancellationToken)
    {
        var reply = (await Pop3StoreDialogue.ReadAsync(store, cancellationToken)).Value;
        if (reply is not { Kind: Pop3ReplyKind.Ok })
        {
            return reply is null ? null : None;
        }

        var lines = new List<string>();
        while (true)
        {
            var line = await store.ReadLineAsync(Pop3StoreDialogue.LineLimit, cancellationToken);
            if (line.Status != WireStatus.Done || lines.Count > MaxLines)
            {
                return null;
            }

            if (line.Value is [(byte)'.'])
            {
                return new(lines);
            }

            lines.Add(Encoding.ASCII.GetString(line.Value!));
        }
    }

    public bool Has(string capability, string? parameter = null) =>
        lines.Exists(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var name, .. var parameters]
            && name.Equals(capability, StringComparison.OrdinalIgnoreCase)
            && (parameter is null || parameters.Contains(parameter, StringComparer.OrdinalIgnoreCase)));
}
