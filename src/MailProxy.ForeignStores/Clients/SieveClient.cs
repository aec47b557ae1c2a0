using System.Buffers;
using System.Collections.Immutable;
using MailProxy.Protocols;
using MailProxy.Protocols.Sieve;

namespace MailProxy.ForeignStores.Clients;

/// <summary>Reads and writes a user's Sieve scripts (RFC 5804).</summary>
internal sealed class SieveClient(StoreWire wire) : IAsyncDisposable
{
    // Dovecot's default for the size of a script is 1 MiB.
    private static readonly SieveLimits Limits = new(Octets: 2 * 1024 * 1024, Tokens: 16);

    public async Task<UserScripts> ReadAsync(CancellationToken stop)
    {
        var (texts, active) = (ImmutableDictionary<string, string>.Empty, "");
        foreach (var line in await RequireAsync("LISTSCRIPTS", stop))
        {
            var name = line.Tokens[0].Text;
            active = line.Tokens.Count > 1 ? name : active;
            texts = texts.SetItem(name, await RequireAsync($"GETSCRIPT {Literal(name)}", stop) is [var script, ..] ? script.Tokens[0].Text : "");
        }

        return new(texts, active);
    }

    /// <summary>Returns why the store refuses a script, or null.</summary>
    public async Task<string?> CheckAsync(string script, CancellationToken stop) => (await RunAsync($"CHECKSCRIPT {Literal(script)}", stop)).Refusal;

    /// <summary>Makes the store's scripts the same as these. Returns the names of those that it refuses.</summary>
    public async Task<List<string>> MirrorAsync(UserScripts wanted, CancellationToken stop)
    {
        var present = await ReadAsync(stop);
        var refused = new List<string>();
        foreach (var (name, text) in wanted.Texts.Where(script => present.Texts.GetValueOrDefault(script.Key) != script.Value))
        {
            if (await CheckAsync(text, stop) is not null)
            {
                refused.Add(name);
            }
            else
            {
                await RequireAsync($"PUTSCRIPT {Literal(name)} {Literal(text)}", stop);
            }
        }

        var active = refused.Contains(wanted.Active) ? present.Active == wanted.Active ? present.Active : "" : wanted.Active;
        if (active != present.Active)
        {
            await RequireAsync($"SETACTIVE {Literal(active)}", stop);
        }

        foreach (var name in present.Texts.Keys.Except(wanted.Texts.Keys))
        {
            await RequireAsync($"DELETESCRIPT {Literal(name)}", stop);
        }

        return refused;
    }

    public ValueTask DisposeAsync() => wire.CloseAsync(stop => RunAsync("LOGOUT", stop));

    private static string Literal(string text) =>
        text.Length == 0 ? "\"\"" : string.Create(CultureInfo.InvariantCulture, $"{{{Encoding.UTF8.GetByteCount(text)}+}}\r\n{text}");

    private static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out SieveLine? line, out SequencePosition end) =>
        SieveLineReader.TryRead(buffer, Limits, SieveLiteralForm.FromServer, out line, out end);

    private async Task<List<SieveLine>> RequireAsync(string command, CancellationToken stop) => await RunAsync(command, stop) switch
    {
        (var lines, null) => lines,
        (_, var refusal) => throw new MoveException($"{command.Split(' ')[0]}: {refusal}"),
    };

    private async Task<(List<SieveLine> Lines, string? Refusal)> RunAsync(string command, CancellationToken stop)
    {
        await wire.WriteAsync(Encoding.UTF8.GetBytes($"{command}\r\n"), stop);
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
