using System.Buffers;
using MailProxy.Protocols;
using MailProxy.Protocols.Sieve;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Reads and writes a user's Sieve scripts (RFC 5804).</summary>
internal sealed class SieveClient(StoreWire wire) : IKeptSession
{
    // Dovecot's default for the size of a script is 1 MiB.
    private static readonly SieveLimits Limits = new(Octets: 2 * 1024 * 1024, Tokens: 16);

    public async Task<Scripts> ReadAsync(CancellationToken stop)
    {
        var all = new List<Script>();
        var active = "";
        foreach (var line in await RequireAsync("LISTSCRIPTS", stop))
        {
            var name = line.Tokens[0].Text;
            active = line.Tokens.Count > 1 ? name : active;
            all.Add(new(name, await RequireAsync($"GETSCRIPT {Literal(name)}", stop) is [var script, ..] ? script.Tokens[0].Octets : []));
        }

        return new(all, active);
    }

    /// <summary>Returns why the store refuses a script, or null.</summary>
    public async Task<string?> CheckAsync(Script script, CancellationToken stop) =>
        (await RunAsync($"CHECKSCRIPT {Literal(script.Octets)}", stop)).Refusal;

    /// <summary>Stores a script under a name that is free. Returns why that failed, or null.</summary>
    public async Task<string?> AddAsync(Script script, CancellationToken stop)
    {
        if ((await RequireAsync("LISTSCRIPTS", stop)).Exists(line => line.Tokens[0].Text == script.Name))
        {
            return "a script has this name already";
        }

        return (await RunAsync($"PUTSCRIPT {Literal(script.Name)} {Literal(script.Octets)}", stop)).Refusal;
    }

    /// <param name="name">Empty for none.</param>
    public Task ActivateAsync(string name, CancellationToken stop) => RequireAsync($"SETACTIVE {Literal(name)}", stop);

    public Task<bool> TryRestAsync(CancellationToken stop) => Task.FromResult(!wire.IsBroken);

    public async Task<bool> AnswersAsync(CancellationToken stop) => (await RunAsync("NOOP", stop)).Refusal is null;

    public ValueTask DisposeAsync() => wire.CloseAsync(stop => RunAsync("LOGOUT", stop));

    /// <summary>Returns an argument of a command, with one character for each octet.</summary>
    public static string Literal(string text) => Literal(Encoding.UTF8.GetBytes(text));

    private static string Literal(byte[] octets) =>
        octets.Length == 0 ? "\"\"" : string.Create(CultureInfo.InvariantCulture, $"{{{octets.Length}+}}\r\n{Encoding.Latin1.GetString(octets)}");

    private static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out SieveLine? line, out SequencePosition end) =>
        SieveLineReader.TryRead(buffer, Limits, SieveLiteralForm.FromServer, out line, out end);

    public async Task<List<SieveLine>> RequireAsync(string command, CancellationToken stop) => await RunAsync(command, stop) switch
    {
        (var lines, null) => lines,
        (_, var refusal) => throw new MoveException($"{command.Split(' ')[0]}: {refusal}"),
    };

    private async Task<(List<SieveLine> Lines, string? Refusal)> RunAsync(string command, CancellationToken stop)
    {
        await wire.WriteAsync($"{command}\r\n", stop);
        var lines = new List<SieveLine>();
        while (true)
        {
            var line = await wire.ReadAsync<SieveLine>(TryRead, stop);
            if (line.Verb.Length > 0)
            {
                return (lines, line.Verb == "OK" ? null : PrintableText.Of(line.Tokens[^1].Text.Split('\r', '\n')[0]));
            }

            lines.AddRange(line.Tokens.Count > 0 ? [line] : []);
        }
    }
}
