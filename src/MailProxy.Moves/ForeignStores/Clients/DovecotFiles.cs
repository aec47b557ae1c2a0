namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Reaches a Dovecot's file system with the rights of one user.</summary>
internal sealed class DovecotFiles(Doveadm doveadm, string user)
{
    private string? _home;
    private MailFormat? _format;

    /// <summary>The answer about the INBOX's ALT storage, if it has come with another request.</summary>
    public DoveadmAnswer? AltAnswer { get; set; }

    /// <summary>Adds the file system to the parameters of a command of <c>doveadm fs</c>.</summary>
    public static JsonObject InFileSystem(JsonObject parameters, DovecotVersion version)
    {
        if (version == DovecotVersion.V23)
        {
            parameters["fsDriver"] = "posix";
            parameters["fsArgs"] = "";
        }
        else
        {
            // Dovecot 2.4 takes only a file system that its configuration names. Without one it closes the connection.
            parameters["filterName"] = "mail_ext_attachment";
        }

        return parameters;
    }

    public static (string, JsonObject) PathQuestion(string user, string type, string folder) =>
        ("mailboxPath", new() { ["user"] = user, ["type"] = type, ["mailbox"] = new JsonArray(Folder.Decode(folder)) });

    /// <summary>With Maildir, the INBOX is the directory that has the other folders. With dbox and mbox it lies beside them.</summary>
    public static string ParentOfFolders(string inbox) =>
        inbox[(inbox.LastIndexOf('/') + 1)..].TrimStart('.').Equals("INBOX", StringComparison.OrdinalIgnoreCase) ? inbox[..inbox.LastIndexOf('/')] : inbox;

    /// <summary>Returns the directory that has dbox's <c>mailboxes</c>, or null if the INBOX lies in none.</summary>
    public static string? DboxRootOf(string inbox)
    {
        var end = inbox.LastIndexOf("/mailboxes/", StringComparison.Ordinal);
        var levels = end < 0 ? [] : inbox[end..].Split('/')[2..];
        var isInbox = levels is ["INBOX"] or [_, "dbox-Mails"] || (levels is [var name] && Guid.TryParseExact(name, "N", out _));
        return isInbox ? inbox[..end] : null;
    }

    /// <summary>The INBOX must exist.</summary>
    public async Task<MailFormat> FormatAsync(CancellationToken stop) => _format ??= await FindFormatAsync(stop);

    /// <summary>True if an mdbox has a file with mail, in whatever namespace.</summary>
    public async Task<bool> HasMdboxMailAsync(CancellationToken stop)
    {
        if (await FormatAsync(stop) != MailFormat.Mdbox || await PathsAsync("mailbox", ["INBOX"], stop) is not [var inbox])
        {
            return false;
        }

        var answer = await RunAsync("fsIter", new() { ["path"] = $"{DboxRootOf(inbox)}/storage/" }, stop);
        var rows = answer.Rows as JsonArray ?? throw new MoveException($"doveadm fs iter ended with {answer.Exit}. See Dovecot's log");
        return rows.Any(row => $"{row?["path"]}".StartsWith("m.", StringComparison.Ordinal));
    }

    /// <summary>Returns a path for each folder, or none if the store has no paths of this type.</summary>
    /// <param name="type">As <c>doveadm mailbox path -t</c> takes it.</param>
    public async Task<List<string>> PathsAsync(string type, IReadOnlyList<string> folders, CancellationToken stop)
    {
        var answers = type == "alt-dir" && AltAnswer is not null && folders.SequenceEqual(["INBOX"]) ? [AltAnswer]
            : await doveadm.RunAsync([.. folders.Select(folder => PathQuestion(user, type, folder))], stop);
        var paths = new List<string>();
        foreach (var answer in answers)
        {
            var rows = answer.Rows as JsonArray ?? throw new MoveException($"doveadm mailbox path ended with {answer.Exit}. See Dovecot's log");
            paths.AddRange(rows.Select(row => $"{row?["path"]}"));
        }

        return paths;
    }

    /// <summary>Returns an empty string if the user has no home.</summary>
    public async Task<string> HomeAsync(CancellationToken stop)
    {
        if (_home is null)
        {
            var answer = await doveadm.RunAsync("user", new() { ["userMask"] = new JsonArray(user), ["field"] = "home" }, stop);
            _home = $"{((answer.Rows as JsonObject)?[user] as JsonObject)?["home"]}".TrimEnd('/');
        }

        return _home;
    }

    /// <summary>Runs a command of <c>doveadm fs</c>.</summary>
    public async Task<DoveadmAnswer> RunAsync(string command, JsonObject parameters, CancellationToken stop) =>
        (await RunEachAsync(command, [parameters], stop))[0];

    /// <summary>Runs it once for each set of parameters, in one request.</summary>
    public async Task<List<DoveadmAnswer>> RunEachAsync(string command, List<JsonObject> runs, CancellationToken stop)
    {
        var version = await doveadm.VersionAsync(stop);
        runs.ForEach(parameters => InFileSystem(parameters, version));
        try
        {
            return await RunAsUserAsync(command, runs, stop);
        }
        catch (MoveException exception) when (version == DovecotVersion.V24)
        {
            throw new MoveException($"{exception.Message}. Dovecot 2.4 needs the lines for moves in docs/dovecot-2.4.md", exception);
        }
    }

    // No command tells the format.
    private async Task<MailFormat> FindFormatAsync(CancellationToken stop)
    {
        if (await PathsAsync("mailbox", ["INBOX"], stop) is not [var inbox])
        {
            return MailFormat.Other;
        }

        var root = DboxRootOf(inbox);
        var listing = await RunAsync(UnlistedFolders.Command, new() { ["path"] = $"{root ?? inbox}/" }, stop);
        var directories = (listing.Rows as JsonArray ?? []).Select(row => $"{row?["path"]}").ToList();
        if (root is null)
        {
            return directories.Contains("cur") ? MailFormat.Maildir : MailFormat.Other;
        }

        return directories.Contains("storage") ? MailFormat.Mdbox : MailFormat.Sdbox;
    }

    // The first command makes the process the user. NFS may refuse root, and a folder that root creates would shut the user out.
    private async Task<List<DoveadmAnswer>> RunAsUserAsync(string command, List<JsonObject> runs, CancellationToken stop)
    {
        var answers = await doveadm.RunAsync(
            [PathQuestion(user, "dir", "INBOX"), .. runs.Select(parameters => (command, parameters))], stop);
        return [.. answers.Skip(1)];
    }
}

internal enum MailFormat
{
    Maildir,
    Sdbox,
    Mdbox,
    Other,
}
