namespace MailProxy.Moves.ForeignStores.Locating;

/// <summary>
/// Asks one Dovecot server for the sums of users' folders. <c>mailboxStatus</c> would create a home, so it is sent only for
/// users whose folders <c>fsIterDirs</c> has found.
/// </summary>
internal sealed class DovecotLooks(Doveadm doveadm, string store)
{
    private string? _lastFailure;

    /// <summary>Returns an answer for each user, in their order.</summary>
    public async Task<StoreMail[]> LookAsync(IReadOnlyList<Look> looks, CancellationToken stop)
    {
        var answers = await TryAskAsync(looks, stop);
        if (looks.Count == 1)
        {
            return answers ?? [Failed()];
        }

        // One process cannot serve users with different system accounts, so each failure is tried alone.
        if (answers is null && await TryAskAsync([looks[0]], stop) is null)
        {
            return [.. looks.Select(_ => Failed())];
        }

        answers ??= [.. looks.Select(_ => Failed())];
        foreach (var index in Enumerable.Range(0, looks.Count).Where(index => answers[index].Doubt is not null))
        {
            answers[index] = (await TryAskAsync([looks[index]], stop))?[0] ?? Failed();
        }

        return answers;
    }

    private static long NumberOf(JsonNode? row, string field) =>
        long.TryParse($"{row?[field]}", NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new MoveException($"doveadm mailbox status told no {field}");

    // The lowest UID is at most the one that the folder would have without gaps.
    private static LiveFolder FolderOf(JsonNode? row)
    {
        var next = (uint)NumberOf(row, "uidnext");
        var first = (uint)Math.Max(1, next - NumberOf(row, "messages"));
        var messages = new Dictionary<uint, UInt128> { [first] = LiveFolder.Unread };
        return new($"{row?["mailbox"]}", (uint)NumberOf(row, "uidvalidity"), next, messages);
    }

    private static (string, JsonObject) StatusOf(Look look)
    {
        var fields = new JsonArray("messages", "uidvalidity", "uidnext");
        if (!look.IsRough)
        {
            fields.Add((JsonNode)"vsize");
        }

        return ("mailboxStatus", new() { ["user"] = look.Login, ["field"] = fields, ["mailboxMask"] = DovecotUsers.AllFolders() });
    }

    private StoreMail Failed() => new(store) { Doubt = _lastFailure };

    private async Task<StoreMail[]?> TryAskAsync(IReadOnlyList<Look> looks, CancellationToken stop)
    {
        try
        {
            var answers = looks.Select(_ => new StoreMail(store)).ToArray();
            var rooted = await FindRootsAsync(looks, answers, stop);
            var present = await FindPresentAsync(looks, rooted, answers, stop);
            var sums = present.Count == 0 ? [] : await doveadm.RunAsync(present.ConvertAll(index => StatusOf(looks[index])), stop);
            foreach (var (index, sum) in present.Zip(sums))
            {
                answers[index] = sum.Rows is JsonArray rows ? Read(rows, looks[index]) : Refused("mailbox status", looks[index], sum);
            }

            return answers;
        }
        catch (MoveException exception)
        {
            _lastFailure = exception.Message;
            return null;
        }
    }

    private async Task<List<(int Index, string Root)>> FindRootsAsync(IReadOnlyList<Look> looks, StoreMail[] answers, CancellationToken stop)
    {
        var paths = await doveadm.RunAsync([.. looks.Select(look => DovecotFiles.PathQuestion(look.Login, "dir", "INBOX"))], stop);
        List<(int, string)> rooted = [];
        foreach (var (index, answer) in paths.Index())
        {
            if (answer.Rows is JsonArray and [{ } row] && $"{row["path"]}" is ['/', ..] path)
            {
                rooted.Add((index, DovecotFiles.ParentOfFolders(path)));
            }
            else if (answer.Exit is not (Doveadm.NoSuchUser or Doveadm.NotFound))
            {
                answers[index] = Refused("mailbox path", looks[index], answer);
            }
        }

        return rooted;
    }

    private async Task<List<int>> FindPresentAsync(
        IReadOnlyList<Look> looks, List<(int Index, string Root)> rooted, StoreMail[] answers, CancellationToken stop)
    {
        List<int> present = [];
        if (rooted.Count == 0)
        {
            return present;
        }

        var files = new DovecotFiles(doveadm, looks[rooted[0].Index].Login);
        var listings = await files.RunEachAsync("fsIterDirs", rooted.ConvertAll(one => new JsonObject { ["path"] = $"{one.Root}/" }), stop);
        foreach (var ((index, _), listing) in rooted.Zip(listings))
        {
            if (listing.Rows is null && looks.Count > 1)
            {
                answers[index] = Refused("fs iter-dirs", looks[index], listing);
            }
            else if (listing.Rows is not JsonArray { Count: 0 })
            {
                // A missing folder is no error. So after an error something is there, such as an INBOX that is a file.
                present.Add(index);
            }
        }

        return present;
    }

    private StoreMail Refused(string command, Look look, DoveadmAnswer answer) =>
        new(store) { Doubt = $"{store}: doveadm {command} ended with {answer.Exit} for {PrintableText.Of(look.Login)}. See Dovecot's log." };

    private StoreMail Read(JsonArray rows, Look look)
    {
        if (rows.Count == 0)
        {
            return new(store);
        }

        // The name has the prefix of the user's namespace.
        var marks = rows.Where(row => $"{row?["mailbox"]}".EndsWith(OldCopy.Mark, StringComparison.Ordinal)).ToList();
        var folders = rows.Except(marks).ToList();
        var size = new MailSize(folders.Sum(row => NumberOf(row, "messages")), look.IsRough ? 0 : folders.Sum(row => NumberOf(row, "vsize")));
        var inbox = folders.Find(row => $"{row?["mailbox"]}" == "INBOX");
        return new(store)
        {
            Live = marks.Count == 0 ? size : null,
            Old = marks.Count == 0 ? null : size,
            HasRecord = marks.Exists(row => NumberOf(row, "messages") > 0),
            Inbox = inbox is null ? null : new((uint)NumberOf(inbox, "uidvalidity"), (uint)NumberOf(inbox, "uidnext")),
            Folders = marks.Count == 0 ? [.. folders.Where(row => NumberOf(row, "messages") > 0).Select(FolderOf)] : null,
        };
    }
}
