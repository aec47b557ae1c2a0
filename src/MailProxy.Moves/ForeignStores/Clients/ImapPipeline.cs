namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>
/// The commands that a client has announced, and that are sent ahead (RFC 9051 5.5). They only read, and each depends on
/// the folder that the one before has opened, so the store answers them in order.
/// </summary>
internal sealed class ImapPipeline
{
    /// <summary>The most that is sent before an answer is read. It fits into the socket buffers, so a write never waits for a read.</summary>
    public const int MaxBytes = 32 * 1024;

    private Queue<FolderVisit> _planned = [];
    private int _lastTag;

    /// <summary>The commands whose answers have not been read.</summary>
    public Queue<(string Tag, string Command)> Sent { get; } = [];

    public string NextTag() => string.Create(CultureInfo.InvariantCulture, $"P{++_lastTag}");

    public void Plan(IEnumerable<FolderVisit> visits) => _planned = new(visits);

    /// <summary>If a planned visit begins with this command, returns its lines and those of the next visits. Otherwise null.</summary>
    public string? TakeLines(string command)
    {
        if (!command.StartsWith("EXAMINE ", StringComparison.Ordinal))
        {
            return null;
        }

        while (_planned.TryPeek(out var passed) && passed.Commands[0] != command)
        {
            _planned.Dequeue();
        }

        var lines = new StringBuilder();
        while (lines.Length < MaxBytes && _planned.TryDequeue(out var visit))
        {
            foreach (var one in visit.Commands)
            {
                var tag = NextTag();
                Sent.Enqueue((tag, one));
                lines.Append(CultureInfo.InvariantCulture, $"{tag} {one}\r\n");
            }

            if (visit.MayNeedMore)
            {
                break;
            }
        }

        return lines.Length > 0 ? lines.ToString() : null;
    }
}

/// <summary>The commands for one folder. The first is EXAMINE, and at most one is a FETCH, because those may overtake each other.</summary>
/// <param name="MayNeedMore">True if further commands will probably follow in this folder, so that it must stay open.</param>
internal sealed record FolderVisit(IReadOnlyList<string> Commands, bool MayNeedMore = false);
