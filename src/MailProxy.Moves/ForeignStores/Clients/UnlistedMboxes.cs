namespace MailProxy.Moves.ForeignStores.Clients;

/// <summary>Does for mbox what <see cref="UnlistedFolders"/> does for folders that are directories. Here each file is a folder.</summary>
/// <param name="root">The user's mail directory, with a slash at its end.</param>
internal sealed class UnlistedMboxes(DovecotFiles files, string root, IEnumerable<string> listed)
{
    private static readonly string[] DovecotsFiles =
        ["dovecot-acl", "dovecot-acl-list", "dovecot-attributes", "dovecot-uidvalidity", "dovecot.list.index", "dovecot.mailbox.log"];

    /// <summary>Returns the levels of each folder's name, as IMAP would send them.</summary>
    public async Task<List<string[]>> FindAsync(CancellationToken stop)
    {
        List<string> found = [];
        List<string> directories = [root];
        for (var level = 0; level < UnlistedFolders.MostLevels && directories.Count > 0; level++)
        {
            found.AddRange(await ListAsync("fsIter", directories, stop));
            directories = (await ListAsync(UnlistedFolders.Command, directories, stop)).ConvertAll(path => $"{path}/");
        }

        var names = found.Except(listed).Select(path => path[root.Length..]).Where(name => !name.Equals("INBOX", StringComparison.OrdinalIgnoreCase));
        return [.. names.Select(name => Array.ConvertAll(name.Split('/'), UnlistedFolders.NameOf))];
    }

    // A lock has the name of its folder before the suffix.
    private static bool IsDovecots(string name, List<string> beside) => name.StartsWith('.')
        || DovecotsFiles.Any(file => name == file || name.StartsWith($"{file}.", StringComparison.Ordinal))
        || (name.EndsWith(".lock", StringComparison.Ordinal) && beside.Contains(name[..^".lock".Length]));

    private async Task<List<string>> ListAsync(string command, List<string> directories, CancellationToken stop)
    {
        List<string> paths = [];
        foreach (var some in directories.Chunk(UnlistedFolders.PathsAtOnce))
        {
            var answers = await files.RunEachAsync(command, [.. some.Select(path => new JsonObject { ["path"] = path })], stop);
            foreach (var (directory, answer) in some.Zip(answers))
            {
                // A directory that the user may not list has nothing that a backup could delete.
                var names = (answer.Rows as JsonArray ?? []).Select(row => $"{row?["path"]}").ToList();
                paths.AddRange(names.Where(name => !IsDovecots(name, names)).Select(name => directory + name));
            }
        }

        return paths;
    }
}
