using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>An IMAP client that parses every response, and rejects responses that RFC 9051 does not define.</summary>
internal sealed partial class StrictImap(ChaosWire wire) : IAsyncDisposable
{
    private int _lastTag;
    private bool _isLeaving;

    /// <summary>The unsolicited responses, and the data responses to the current command. The content of each literal follows its <c>{n}</c>.</summary>
    public List<string> Untagged { get; } = [];

    /// <summary>Connects and reads the greeting.</summary>
    public static async Task<StrictImap> ConnectAsync(int port)
    {
        var imap = new StrictImap(await ChaosWire.ConnectAsync(port));
        try
        {
            await imap.ReadAsync();
            return imap;
        }
        catch
        {
            await imap.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a command, and returns its tagged response without the tag: <c>OK ...</c>, <c>NO ...</c>.</summary>
    public async Task<string> CommandAsync(string text)
    {
        var tag = await BeginAsync(text);
        return await EndAsync(tag);
    }

    /// <summary>Logs out. Expects a BYE, the tagged response, and then the end of the connection (RFC 9051 6.1.3).</summary>
    public async Task LogOutAsync()
    {
        var tag = await BeginAsync("LOGOUT");
        _isLeaving = true;
        await EndAsync(tag);
        if (!Untagged.Exists(line => line.StartsWith("* BYE", StringComparison.Ordinal)))
        {
            throw new ChaosCorruptException("LOGOUT was answered without a BYE");
        }

        await wire.EndAsync();
    }

    /// <summary>Sends a command and returns its tag.</summary>
    public async Task<string> BeginAsync(string text)
    {
        Untagged.Clear();
        var tag = string.Create(CultureInfo.InvariantCulture, $"t{++_lastTag}");
        await wire.SayAsync($"{tag} {text}\r\n");
        return tag;
    }

    /// <summary>Sends octets as they are.</summary>
    public Task SayAsync(string octets) => wire.SayAsync(octets);

    /// <summary>Reads up to a command's tagged response, and returns it without the tag.</summary>
    public async Task<string> EndAsync(string tag)
    {
        while (true)
        {
            var response = await ReadAsync();
            if (response.StartsWith(tag + " ", StringComparison.Ordinal))
            {
                return response[(tag.Length + 1)..];
            }
        }
    }

    /// <summary>Reads the next response.</summary>
    /// <exception cref="ChaosByeException">The response is a BYE, and nothing followed it.</exception>
    public async Task<string> ReadAsync()
    {
        var text = new StringBuilder();
        var shape = new StringBuilder();
        while (true)
        {
            var line = await wire.LineAsync();
            text.Append(line);
            if (LiteralPattern().Match(line) is not { Success: true } literal)
            {
                shape.Append(line);
                break;
            }

            shape.Append(line, 0, literal.Index).Append("\"\"");
            text.Append(await wire.OctetsAsync(int.Parse(literal.Groups[1].ValueSpan, CultureInfo.InvariantCulture)));
        }

        Judge(shape.ToString());
        var response = text.ToString();
        if (!_isLeaving && response.StartsWith("* BYE", StringComparison.Ordinal))
        {
            await wire.EndAsync();
            throw new ChaosByeException(response);
        }

        if (response.StartsWith("* ", StringComparison.Ordinal))
        {
            Untagged.Add(response);
        }

        return response;
    }

    public ValueTask DisposeAsync() => wire.DisposeAsync();

    private static void Judge(string shape)
    {
        var parts = QuotedPattern().Replace(shape, "q");
        if (!ResponsePattern().IsMatch(shape) || (shape.Contains(" FETCH ", StringComparison.Ordinal) && !IsBalanced(parts)))
        {
            throw new ChaosCorruptException($"no IMAP response: '{shape}'");
        }
    }

    private static bool IsBalanced(string text)
    {
        var depth = 0;
        foreach (var sign in text)
        {
            depth += sign == '(' ? 1 : sign == ')' ? -1 : 0;
            if (depth < 0)
            {
                return false;
            }
        }

        return depth == 0;
    }

    [GeneratedRegex(@"\{(\d+)\}$")]
    private static partial Regex LiteralPattern();

    [GeneratedRegex("\"(?:[^\"\\\\]|\\\\.)*\"")]
    private static partial Regex QuotedPattern();

    [GeneratedRegex(
        @"^(\* \d+ (EXISTS|RECENT|EXPUNGE|FETCH \(.*\))|\* (OK|NO|BAD|BYE) .+|\* (CAPABILITY|FLAGS|LIST|SEARCH|ESEARCH|STATUS|ID|ENABLED)( .*)?|\+ .*|\+|t\d+ (OK|NO|BAD) .+)$")]
    private static partial Regex ResponsePattern();
}
