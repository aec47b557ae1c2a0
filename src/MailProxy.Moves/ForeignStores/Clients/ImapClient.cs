using System.Buffers;
using MailProxy.Protocols;
using MailProxy.Protocols.Imap;

namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Sends IMAP commands to a store after the login.</summary>
internal sealed class ImapClient(StoreWire wire) : IKeptSession
{
    private const int MaxResponse = 1024 * 1024;

    // The tag of a command that is sent alone.
    private const string OwnTag = "M";

    private static readonly ImapResponse Data = new(ImapResponseKind.Untagged, "", "", "", "");

    private readonly ImapPipeline _pipeline = new();
    private HashSet<string>? _capabilities;

    // The last command, if it has opened a folder read-only. Null if another has opened or closed a folder since.
    private string? _examined;

    // True from a command until its tagged response is read. After an error in between, the next command would get that response.
    private bool _awaitsAnswer;

    /// <summary>The command that has last opened a folder. Who closes the folder sets this to null.</summary>
    public string? OpenedBy { get; set; }

    /// <summary>Writes a folder's name, which has one character for each octet, as a quoted string.</summary>
    public static string Quote(string name) => name.AsSpan().ContainsAny('\r', '\n')
        ? throw new MoveException("the name of a folder has a line break")
        : $"\"{name.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    public static string Examine(string name) => $"EXAMINE {Quote(name)}";

    /// <summary>The command that <see cref="FetchAsync"/> sends.</summary>
    public static string FetchContents(string uids) => $"UID FETCH {uids} (UID INTERNALDATE BODY.PEEK[])";

    /// <summary>Runs a command, and returns its tagged response.</summary>
    /// <param name="kind">The data responses to pass to <paramref name="take"/>, such as <c>LIST</c>. It gets the items after that word.</param>
    /// <exception cref="MoveException">The store did not answer, or not by the grammar.</exception>
    public async Task<ImapResponse> RunAsync(string command, string kind, Action<ImapData[]> take, CancellationToken cancellationToken)
    {
        var verb = command.Split(' ', 2)[0];
        OpenedBy = verb is "SELECT" or "EXAMINE" ? verb : OpenedBy;
        if (verb == "SELECT")
        {
            Plan([]);
        }

        var changesFolder = ImapSession.ChangesFolder(verb);
        _examined = changesFolder ? null : _examined;
        var tag = await SendAsync(command, cancellationToken);
        var answer = await EndAsync([new(command, kind, take)], cancellationToken);
        if (tag != OwnTag && answer.Tag != tag)
        {
            throw new MoveException("the store answered commands out of their order");
        }

        _awaitsAnswer = false;
        _examined = verb == "EXAMINE" && answer.Status == "OK" ? command : _examined;
        return answer;
    }

    /// <summary>
    /// Announces the next commands, so that they share round trips. The caller still runs each. If it runs another
    /// command, the answers to the announced ones are dropped.
    /// </summary>
    public void Plan(IEnumerable<FolderVisit> visits)
    {
        // After an EXAMINE that fails, a CLOSE could expunge in a folder that SELECT has opened.
        _pipeline.Plan(OpenedBy == "SELECT" ? [] : visits);
    }

    /// <summary>Runs commands that the store may answer in any order. Each gets all data responses of its kind.</summary>
    public async Task<List<ImapResponse>> RunTogetherAsync(IReadOnlyList<ImapRequest> requests, CancellationToken stop)
    {
        await DropSentAsync(stop);
        var takers = requests.DistinctBy(request => (request.Kind, request.Take)).ToList();
        List<ImapResponse> answers = [];
        while (answers.Count < requests.Count)
        {
            var lines = new StringBuilder();
            List<string> tags = [];
            while (lines.Length < ImapPipeline.MaxBytes && answers.Count + tags.Count < requests.Count)
            {
                tags.Add(_pipeline.NextTag());
                lines.Append(CultureInfo.InvariantCulture, $"{tags[^1]} {requests[answers.Count + tags.Count - 1].Command}\r\n");
            }

            _awaitsAnswer = true;
            await wire.WriteAsync(lines.ToString(), stop);
            var byTag = new Dictionary<string, ImapResponse>();
            for (var i = 0; i < tags.Count; i++)
            {
                var answer = await EndAsync(takers, stop);
                byTag[answer.Tag] = answer;
            }

            answers.AddRange(tags.Select(tag => byTag.GetValueOrDefault(tag) ?? throw new MoveException("the store left a command unanswered")));
            _awaitsAnswer = false;
        }

        return answers;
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
    public async Task<ImapResponse> FetchAsync(string uids, Func<int, Task<Stream>> open, Func<ImapData, Task> take, CancellationToken stop) =>
        await ReadContentsAsync(await SendAsync(FetchContents(uids), stop), open, take, stop);

    private async Task<ImapResponse> ReadContentsAsync(string tag, Func<int, Task<Stream>> open, Func<ImapData, Task> take, CancellationToken stop)
    {
        var start = $"{tag} ";
        while (true)
        {
            var line = await wire.ReadLineAsync(stop);
            if (line.StartsWith(start, StringComparison.Ordinal))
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
        await DropSentAsync(stop);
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
            answer = await EndAsync([], stop);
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
        if (line.StartsWith("* "u8) && line.EndsWith(")\r\n"u8) && char.IsAsciiDigit((char)line[2]) && !line[..^2].ContainsAny("\0\r"u8))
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

    // Sends the command unless it is under way, and returns its tag.
    private async Task<string> SendAsync(string command, CancellationToken stop)
    {
        if (!_pipeline.Sent.TryPeek(out var next) || next.Command != command)
        {
            await DropSentAsync(stop);
            _awaitsAnswer = true;
            await wire.WriteAsync(_pipeline.TakeLines(command) ?? $"{OwnTag} {command}\r\n", stop);
        }

        _awaitsAnswer = true;
        return _pipeline.Sent.TryDequeue(out next) ? next.Tag : OwnTag;
    }

    // The dropped commands have opened other folders, so the caller's folder is opened again.
    private async Task DropSentAsync(CancellationToken stop)
    {
        if (_pipeline.Sent.Count == 0)
        {
            return;
        }

        while (_pipeline.Sent.TryDequeue(out var sent))
        {
            _awaitsAnswer = true;
            await ReadContentsAsync(sent.Tag, _ => Task.FromResult(Stream.Null), _ => Task.CompletedTask, stop);
        }

        if (_examined is not null)
        {
            _awaitsAnswer = true;
            await wire.WriteAsync($"{OwnTag} {_examined}\r\n", stop);
            Require(await EndAsync([], stop), _examined);
            _awaitsAnswer = false;
        }
    }

    // Reads up to the next tagged response.
    private async Task<ImapResponse> EndAsync(List<ImapRequest> takers, CancellationToken cancellationToken)
    {
        var (answer, _) = await wire.ReadUntilAsync<(ImapResponse, byte[])>(TryRead, Take, cancellationToken);
        return answer;

        bool Take((ImapResponse Response, byte[] Octets) one)
        {
            foreach (var taker in takers)
            {
                if (one.Response is { Kind: ImapResponseKind.Untagged, Status: "" } && ItemsAfter(taker.Kind, one.Octets) is { } items)
                {
                    taker.Take(items);
                }
            }

            return one.Response.Kind == ImapResponseKind.Tagged;
        }
    }
}

/// <param name="Kind">The data responses to pass to <paramref name="Take"/>, such as <c>LIST</c>. It gets the items after that word.</param>
internal sealed record ImapRequest(string Command, string Kind, Action<ImapData[]> Take);
