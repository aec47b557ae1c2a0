namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Reads a user's POP3 ids. It never sends RETR, which may mark a message as seen.</summary>
internal sealed class Pop3Client(StoreWire wire) : IAsyncDisposable
{
    /// <summary>Returns the ids in the order of the messages' numbers.</summary>
    public async Task<List<string>> UidlsAsync(CancellationToken stop) =>
        [.. (await LinesAsync("UIDL", stop)).Select(line => line[(line.IndexOf(' ', StringComparison.Ordinal) + 1)..].Trim())];

    public Task<List<string>> HeaderAsync(int number, CancellationToken stop) =>
        LinesAsync(string.Create(CultureInfo.InvariantCulture, $"TOP {number} 0"), stop);

    public ValueTask DisposeAsync() => wire.CloseAsync(async stop =>
    {
        await wire.WriteAsync("QUIT\r\n", stop);
        await wire.ReadLineAsync(stop);
    });

    private async Task<List<string>> LinesAsync(string command, CancellationToken stop)
    {
        await wire.WriteAsync($"{command}\r\n", stop);
        if (await wire.ReadLineAsync(stop) is var answer && !answer.StartsWith("+OK", StringComparison.Ordinal))
        {
            throw new MoveException(PrintableText.Of($"{command}: {answer}"));
        }

        var lines = new List<string>();
        await wire.ReadLinesAsync(Take, stop);
        return lines;

        bool Take(string line)
        {
            if (line == ".")
            {
                return true;
            }

            lines.Add(line.StartsWith('.') ? line[1..] : line);
            return false;
        }
    }
}
