namespace MailProxy.Moves.ForeignStores.Planning;

/// <summary>Dovecot runs a plain file <c>~/.dovecot.sieve</c> as the active script, but ManageSieve does not list it.</summary>
internal sealed class HandWrittenScript(Account source)
{
    private const string File = ".dovecot.sieve";
    private const string Name = "dovecot";

    private bool _hasWarned;

    /// <summary>Returns all scripts that a move takes along, or null if the store tells of none.</summary>
    /// <param name="warn">Gets what could not be read. Null for the last pass, which fails at what no warning has named.</param>
    public async Task<Scripts?> ReadWithOthersAsync(FolderPlan plan, Action<MoveNote>? warn, CancellationToken stop)
    {
        var listed = await source.ReadScriptsAsync(stop);

        // dsync copies the file by itself. It also copies the other scripts, which a list without them would delete again.
        var isLeftToDsync = plan.Way == CopyWay.Dsync && (listed is null || !plan.Renamed.Any());
        if (listed is { Active.Length: > 0 } || source.Files is not { } files || isLeftToDsync)
        {
            return listed;
        }

        string? text;
        try
        {
            text = await ReadAsync(files, stop);
        }
        catch (MoveException exception) when (warn is not null || _hasWarned)
        {
            warn?.Invoke(new(MoveCauses.Scripts, $"A hand-written {File} would not be followed: {exception.Message}."));
            _hasWarned = true;
            return listed;
        }

        if (text is null)
        {
            return listed;
        }

        if (text.Contains('\uFFFD', StringComparison.Ordinal))
        {
            warn?.Invoke(new(MoveCauses.Scripts, $"The hand-written {File} is not UTF-8, so some of its characters are replaced."));
        }

        var name = Name;
        for (var number = 2; listed?.Find(name) is not null; number++)
        {
            name = $"{Name}-{number}";
        }

        return new([.. listed?.All ?? [], new(name, Encoding.UTF8.GetBytes(text))], name);
    }

    private static async Task<string?> ReadAsync(DovecotFiles files, CancellationToken stop)
    {
        if (await files.HomeAsync(stop) is not { Length: > 0 } home)
        {
            return null;
        }

        // Dovecot would log an error for each user who has no such file.
        var names = await RequireAsync(files, "fsIter", $"{home}/", stop);
        if (!names.Any(row => $"{row?["path"]}" == File))
        {
            return null;
        }

        var rows = await RequireAsync(files, "fsGet", $"{home}/{File}", stop);
        return rows is [JsonObject file] && $"{file["content"]}" is { Length: > 0 } text ? text : null;
    }

    private static async Task<JsonArray> RequireAsync(DovecotFiles files, string command, string path, CancellationToken stop)
    {
        var answer = await files.RunAsync(command, new() { ["path"] = path }, stop);
        return answer.Exit == Doveadm.NotFound ? []
            : answer.Rows as JsonArray ?? throw new MoveException($"doveadm {command} ended with {answer.Exit}. See Dovecot's log");
    }
}
