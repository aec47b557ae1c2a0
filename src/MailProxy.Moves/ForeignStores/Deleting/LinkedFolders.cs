namespace MailProxy.Moves.ForeignStores.Deleting;

/// <summary>
/// Finds the folders of a Dovecot that lie below a symbolic link. DELETE spares the mail of a folder that is a link itself, but not theirs.
/// </summary>
internal sealed class LinkedFolders(DovecotFiles files)
{
    private const int FoldersAtOnce = 200;

    private readonly Dictionary<string, HashSet<string>> _listings = [];

    public async Task<List<Folder>> FindAsync(Mailbox mailbox, CancellationToken stop)
    {
        var found = new List<Folder>();
        var nested = mailbox.Folders.Where(folder => folder.Path.Contains('/', StringComparison.Ordinal));
        foreach (var folders in nested.Chunk(FoldersAtOnce))
        {
            // The mark is at the top level, so its path shows where the user's folders lie.
            var paths = await files.PathsAsync("dir", [mailbox.Prefix + OldCopy.Mark, .. folders.Select(folder => folder.Name)], stop);
            if (paths.Count != folders.Length + 1)
            {
                throw new MoveException("doveadm did not tell the path of each folder");
            }

            foreach (var (folder, path) in folders.Zip(paths.Skip(1)))
            {
                if (await IsBelowLinkAsync(path, ParentOf(paths[0]), stop))
                {
                    found.Add(folder);
                }
            }
        }

        return found;
    }

    private static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    // doveadm shows no links. But ".." leads from a link to the parent of its target, which has other entries.
    private async Task<bool> IsBelowLinkAsync(string path, string root, CancellationToken stop)
    {
        for (var above = ParentOf(path); above.StartsWith($"{root}/", StringComparison.Ordinal); above = ParentOf(above))
        {
            var real = await ListAsync($"{above}/..", stop);
            if (!real.SetEquals(await ListAsync(ParentOf(above), stop)))
            {
                return true;
            }
        }

        return false;
    }

    // A folder that the user may not list has no entries, and so differs from each of the user's own.
    private async Task<HashSet<string>> ListAsync(string path, CancellationToken stop)
    {
        if (!_listings.TryGetValue(path, out var names))
        {
            var rows = (await files.RunAsync("fsIterDirs", new() { ["path"] = $"{path}/" }, stop)).Rows as JsonArray ?? [];
            names = [.. rows.Select(row => $"{row?["path"]}")];
            _listings[path] = names;
        }

        return names;
    }
}
