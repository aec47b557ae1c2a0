namespace MailProxy.Store.Engine.Moves;

/// <summary>The folder <c>set-aside/moves</c>. Its users may live elsewhere, so a repair does not put it back.</summary>
internal sealed class MovedAside(DataFolder data)
{
    private readonly SetAsideFolder _folder = new(data.SetAside.Moves, data.Options.MinFreeOctets, data.Time);
    private readonly Lock _gate = new();
    private DateTime? _examined;
    private StoreWarning? _warning;

    /// <summary>Gets the name of a file before it is deleted.</summary>
    public Action<string>? BeforeDelete { get; set; }

    public IReadOnlyList<SetAsideFile> List() => _folder.List();

    public SetAsideFile? Find(string name) => List().FirstOrDefault(file => file.Name == name);

    /// <inheritdoc cref="SetAsideFolder.WriteAsync"/>
    public async Task<SetAsideFile?> WriteAsync(
        string user, string store, string cause, IAsyncEnumerable<MailItem> items, CancellationToken stop)
    {
        var file = await _folder.WriteAsync(user, store, cause, items, stop);
        if (file is not null)
        {
            data.Logger.LogInformation("A move has set aside mail of {User} in {File}", user, file.Path);
            ForgetWarning();
        }

        return file;
    }

    /// <inheritdoc cref="SetAsideFolder.Paths"/>
    public IEnumerable<string> Paths() => _folder.Paths();

    /// <inheritdoc cref="SetAsideFolder.Receive"/>
    public void Receive(string name, Action<Stream> write)
    {
        _folder.Receive(name, write);
        ForgetWarning();
    }

    public void NoteRestored(SetAsideFile file)
    {
        _folder.NoteRestored(file);
        ForgetWarning();
    }

    /// <summary>Returns false if there is no such file. The name is looked up, and never used as a path.</summary>
    public bool Delete(string name)
    {
        // Find would read all descriptions for each of the thousands of files that one command may delete.
        var paths = Directory.Exists(_folder.Folder) ? Directory.EnumerateFiles(_folder.Folder, "*.tar") : [];
        if (!paths.Any(path => Path.GetFileName(path) == name))
        {
            return false;
        }

        BeforeDelete?.Invoke(name);
        _folder.Delete(new("", "", default, null) { Name = name });
        data.Logger.LogInformation("The set-aside file {File} is deleted", name);
        ForgetWarning();
        return true;
    }

    /// <summary>Returns a warning while files wait for an operator. Reads them only after the folder has changed.</summary>
    public StoreWarning? Examine()
    {
        lock (_gate)
        {
            var changed = Directory.GetLastWriteTimeUtc(_folder.Folder);
            if (changed != _examined)
            {
                // An unverified file may belong to a running command, which only 'status' can know.
                _warning = WarningOf([.. List().Where(file => file.NeedsDecision && file.Cause != SetAsideCauses.Unverified)]);
                _examined = changed;
            }

            return _warning;
        }
    }

    private static StoreWarning? WarningOf(List<SetAsideFile> waiting)
    {
        if (waiting.Count == 0)
        {
            return null;
        }

        var more = waiting.Count > 1 ? $" and {waiting.Count - 1} more" : "";
        return new(
            StoreWarningCode.MoveSetAside,
            $"A move has set aside mail that its user may miss: run mailproxy set-aside. It is in {waiting[0].Name}{more}.");
    }

    // A folder's time is too coarse to show two changes in a row.
    private void ForgetWarning()
    {
        lock (_gate)
        {
            _examined = null;
        }
    }
}
