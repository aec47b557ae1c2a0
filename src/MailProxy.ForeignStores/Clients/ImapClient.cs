using System.Buffers;
using MailProxy.Protocols;
using MailProxy.Protocols.Imap;

namespace MailProxy.ForeignStores.Clients;

/// <summary>Sends IMAP commands to a store after the login, one at a time.</summary>
internal sealed class ImapClient(StoreWire wire) : IKeptSession
{
    private const int MaxResponse = 1024 * 1024;

    private static readonly ImapResponse Data = new(ImapResponseKind.Untagged, "", "", "", "");

    private HashSet<string>? _capabilities;

    // True from a command until its tagged response is read. After an error in between, the next command would get that response.
    private bool _awaitsAnswer;

    /// <summary>The command that has last opened a folder. Who closes the folder sets this to null.</summary>
    public string? OpenedBy { get; set; }

    /// <summary>Writes a folder's name, which has one character for each octet, as a quoted string.</summary>
    public static string Quote(string name) => name.AsSpan().ContainsAny('\r', '\n')
        ? throw new MoveException("the name of a folder has a line break")
        : $"\"{name.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Runs a command, and returns its tagged response.</summary>
    /// <param name="kind">The data responses to pass to <paramref name="take"/>, such as <c>LIST</c>. It gets the items after that word.</param>
    /// <exception cref="MoveException">The store did not answer, or not by the grammar.</exception>
    public async Task<ImapResponse> RunAsync(string command, string kind, Action<ImapData[]> take, CancellationToken cancellationToken)
    {
        var verb = command.Split(' ', 2)[0];
        OpenedBy = verb is "SELECT" or "EXAMINE" ? verb : OpenedBy;
        _awaitsAnswer = true;
        await wire.WriteAsync($"M {command}\r\n", cancellationToken);
        return await EndAsync(kind, take, cancellationToken);
    }

    public async Task<IReadOnlySet<string>> CapabilitiesAsync(CancellationToken stop)
    {
        if (_capabilities is null)
        {
            var words = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
            await RunAsync("CAPABILITY", "CAPABILITY", data => words.UnionWith(data.Select(word => word.Text)), stop);
            _capabilities = words;
        }

        return _capabilities;
    }

    public async Task<bool> TryRestAsync(CancellationToken stop) => !_awaitsAnswer && await new ImapSession(this).TryCloseAsync(stop);

    public async Task<bool> AnswersAsync(CancellationToken stop) => !wire.IsBroken && (await RunAsync("NOOP", stop)).Status == "OK";

    public Task<ImapResponse> RunAsync(string command, CancellationToken cancellationToken) => RunAsync(command, "", _ => { }, cancellationToken);

    /// <exception cref="MoveException">The answer is not OK.</exception>
    public static void Require(ImapResponse answer, string what)
    {
        if (answer.Status != "OK")
        {
            throw new MoveException(PrintableText.Of($"{what}: {answer.Status} {answer.Text}"));
        }
    }

    /// <summary>RFC 5530 3: another session has expunged one of the messages. Any other failure means a message that cannot be read.</summary>
    public static bool TellsOfExpunge(ImapResponse answer) => answer.Code.StartsWith("EXPUNGEISSUED", StringComparison.OrdinalIgnoreCase);

    /// <summary>Fetches messages of the selected folder without keeping them in memory. Messages that were expunged meanwhile are left out.</summary>
    /// <param name="open">Gets the length of the next message, and returns the stream for it.</param>
    /// <param name="take">Gets the message's other items, after its content.</param>
    public async Task<ImapResponse> FetchAsync(string uids, Func<int, Task<Stream>> open, Func<ImapData, Task> take, CancellationToken stop)
    {
        _awaitsAnswer = true;
        await wire.WriteAsync($"M UID FETCH {uids} (UID INTERNALDATE BODY.PEEK[])\r\n", stop);
        while (true)
        {
            var line = await wire.ReadLineAsync(stop);
            if (line.StartsWith("M ", StringComparison.Ordinal))
            {
                _awaitsAnswer = false;
                return TryRead(new(Encoding.Latin1.GetBytes(line + "\r\n")), out var end, out _) == ReadStatus.Done
                    ? end.Response : throw new MoveException("the store sent a malformed response");
            }

            // RFC 9051 4.3: a server may also send the content as a quoted string, which only a message without a line break can be.
            var at = line.LastIndexOf("BODY[] {", StringComparison.OrdinalIgnoreCase);
            if (at >= 0 && int.TryParse(line.AsSpan(at + 8).TrimEnd('}'), NumberStyles.None, CultureInfo.InvariantCulture, out var length))
            {
                await wire.CopyAsync(length, await open(length), stop);
                await take(ItemsOf($"{line[..at]}BODY[] NIL{await wire.ReadLineAsync(stop)}"));
            }
            else if (line.Contains("BODY[] \"", StringComparison.OrdinalIgnoreCase) && ItemsOf(line) is var items)
            {
                var content = Encoding.Latin1.GetBytes(items.ValueOf("BODY[]") ?? "");
                await (await open(content.Length)).WriteAsync(content, stop);
                await take(items);
            }
        }
    }

    /// <param name="folder">With one character for each octet.</param>
    public async Task AppendAsync(string folder, string flags, DateTimeOffset date, ReadOnlyMemory<byte> message, CancellationToken stop) =>
        Require(await TryAppendAsync(folder, flags, date, message, stop), $"APPEND to {folder}");

    public async Task<ImapResponse> TryAppendAsync(string folder, string flags, DateTimeOffset date, ReadOnlyMemory<byte> message, CancellationToken stop)
    {
        await wire.WriteAsync(
            string.Create(CultureInfo.InvariantCulture, $"M APPEND {Quote(folder)} ({flags}) \"{ImapDate.Format(date).Trim('"')}\" {{{message.Length}}}\r\n"), stop);
        ImapResponse answer;
        do
        {
            (answer, _) = await wire.ReadAsync<(ImapResponse, byte[])>(TryRead, stop);
        }
        while (answer.Kind == ImapResponseKind.Untagged);
        if (answer.Kind != ImapResponseKind.Tagged)
        {
            await wire.WriteAsync(message, stop);
            await wire.WriteAsync("\r\n", stop);
            answer = await EndAsync("", _ => { }, stop);
        }

        return answer;
    }

    public ValueTask DisposeAsync() => wire.CloseAsync(stop => RunAsync("LOGOUT", stop));

    private static ImapData ItemsOf(string response) => ImapData.Parse(Encoding.Latin1.GetBytes(response)) is { Items: [_, _, _, var items] }
        ? items : throw new MoveException("the store sent a malformed FETCH response");

    private static ReadStatus TryRead(in ReadOnlySequence<byte> buffer, out (ImapResponse Response, byte[] Octets) value, out SequencePosition end)
    {
        // Nearly all lines of a long answer look like "* 7 FETCH (...)". Without a literal, their end is all that is needed.
        var line = buffer.FirstSpan[..(buffer.FirstSpan.IndexOf((byte)'\n') + 1)];
        if (line.StartsWith("* "u8) && line.EndsWith(")\r\n"u8) && char.IsAsciiDigit((char)line[2]))
        {
            end = buffer.GetPosition(line.Length);
            value = (Data, line.ToArray());
            return ReadStatus.Done;
        }

        var status = ImapResponseReader.TryRead(buffer, MaxResponse, out var response, out end);
        value = status == ReadStatus.Done ? (response!, buffer.Slice(0, end).ToArray()) : default;
        return status;
    }

    // Returns what follows "* KIND" or "* NUMBER KIND", or null for another kind.
    private static ImapData[]? ItemsAfter(string kind, ReadOnlySpan<byte> response)
    {
        var rest = response["* ".Length..^"\r\n".Length].TrimStart("0123456789 "u8);
        var space = rest.IndexOf((byte)' ');
        var word = space < 0 ? rest : rest[..space];
        if (!Ascii.EqualsIgnoreCase(word, kind))
        {
            return null;
        }

        var data = ImapData.Parse(rest[word.Length..]) ?? throw new MoveException($"the store sent a malformed {kind} response");
        return [.. data.Items];
    }

    private async Task<ImapResponse> EndAsync(string kind, Action<ImapData[]> take, CancellationToken cancellationToken)
    {
        var (answer, _) = await wire.ReadUntilAsync<(ImapResponse, byte[])>(TryRead, Take, cancellationToken);
        _awaitsAnswer = false;
        return answer;

        bool Take((ImapResponse Response, byte[] Octets) one)
        {
            if (one.Response is { Kind: ImapResponseKind.Untagged, Status: "" } && ItemsAfter(kind, one.Octets) is { } items)
            {
                take(items);
            }

            return one.Response.Kind == ImapResponseKind.Tagged;
        }
    }
}
