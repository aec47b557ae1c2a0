using MailProxy.Directory.Editing;

namespace MailProxy.Moves.OldCopies;

/// <summary>Keeps track of set-aside files: for a command's result, in this machine's folder, and by hints in Consul.</summary>
internal sealed class SetAsideBook(MoveContext context, TextWriter notes)
{
    // A user may be on hold while a hint is written.
    private static readonly TimeSpan HintLimit = TimeSpan.FromSeconds(3);

    /// <summary>Gets each file that this command has had written, here or at a store. It may get one twice.</summary>
    public Action<SetAsideFile> Note { get; set; } = _ => { };

    private SetAsideFolder? Folder =>
        context.Deleting.SetAsideFolder.Length == 0 ? null : new(context.Deleting.SetAsideFolder, floor: 0, context.Time);

    /// <summary>
    /// Gives what root has made to the owner of the folder above it. A node or a store on this machine shares the folder
    /// with commands under sudo, and could otherwise neither list nor write files there.
    /// </summary>
    public static void HandOver(string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Environment.IsPrivilegedProcess && Path.GetDirectoryName(path) is { } parent)
        {
            FileOwner.Of(parent)?.TryOwnEntry(path);
        }
    }

    /// <inheritdoc cref="SetAsideFolder.List"/>
    public IReadOnlyList<SetAsideFile> List() => Folder?.List() ?? [];

    /// <inheritdoc cref="SetAsideFolder.ListOf"/>
    /// <exception cref="MoveException">The folder cannot be read.</exception>
    public IReadOnlyList<SetAsideFile> ListOf(string user) => Use(() => Folder?.ListOf(user) ?? []);

    /// <summary>Lists the files that came from one store.</summary>
    /// <exception cref="MoveException">The folder cannot be read.</exception>
    public IReadOnlyList<SetAsideFile> ListFrom(string store) => [.. Use(List).Where(file => file.Store == store)];

    /// <summary>Deletes a file of this machine, and its hint.</summary>
    /// <exception cref="MoveException">The file has stayed.</exception>
    public async Task DeleteAsync(SetAsideFile file)
    {
        Use(() =>
        {
            Folder!.Delete(file);
            return true;
        });
        await TryHintAsync(stop => context.Routes.SetAside.DeleteAsync(file, stop), $"other machines may still name {file.Path}");
    }

    /// <inheritdoc cref="SetAsideFolder.ChangeCause"/>
    public async Task<SetAsideFile> ChangeCauseAsync(SetAsideFile file, string cause)
    {
        var changed = Use(() => Folder!.ChangeCause(file, cause));
        await AddAsync(changed);
        if (!changed.IsDoubtful)
        {
            await TryHintAsync(stop => context.Routes.SetAside.DeleteAsync(file, stop), $"other machines may still warn of {file.Path}");
        }

        return changed;
    }

    /// <summary>Notes a new file of this machine. If it is doubtful, other machines learn of it.</summary>
    public async Task AddAsync(SetAsideFile file)
    {
        HandOver(file.Path);
        HandOver(Path.ChangeExtension(file.Path, ".json"));
        if (file.Cause != SetAsideCauses.Unverified)
        {
            Note(file);
        }

        if (file.IsDoubtful)
        {
            await TryHintAsync(stop => context.Routes.SetAside.WriteAsync(file, stop), $"only commands on {file.Machine} will name {file.Path}");
        }
    }

    public async Task NoteRestoredAsync(string name, CancellationToken stop)
    {
        foreach (var file in List().Where(file => file.Name == name && file.Restored is null))
        {
            Folder!.NoteRestored(file);
            HandOver(Path.ChangeExtension(file.Path, ".json"));
        }

        foreach (var hint in (await context.Routes.SetAside.ListAsync(stop)).Where(hint => hint.Name == name))
        {
            await context.Routes.SetAside.DeleteAsync(hint, stop);
        }
    }

    /// <summary>True if the hint is about this machine's folder, and the file is known not to be there.</summary>
    public bool IsGone(SetAsideFile hint)
    {
        if (hint.Machine != Environment.MachineName || Folder is not { } folder || hint.Path != Path.Join(folder.Folder, hint.Name))
        {
            return false;
        }

        try
        {
            // File.Exists would also say no if this user may not look.
            File.GetAttributes(hint.Path);
            return false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception is FileNotFoundException or DirectoryNotFoundException;
        }
    }

    /// <summary>Deletes the hints of files that are gone. A failure is only a warning.</summary>
    public async Task ForgetGoneAsync(CancellationToken stop)
    {
        try
        {
            foreach (var hint in (await context.Routes.SetAside.ListAsync(stop)).Where(IsGone))
            {
                await context.Routes.SetAside.DeleteAsync(hint, stop);
            }
        }
        catch (MoveException exception)
        {
            await notes.WriteLineAsync($"Warning: other machines may still name set-aside files that are gone: {exception.Message}");
        }
    }

    private static T Use<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new MoveException($"Admin:SetAsideFolder cannot be used: {exception.Message}", exception) { Cause = MoveCauses.SetAside };
        }
    }

    private async Task TryHintAsync(Func<CancellationToken, Task> change, string effect)
    {
        using var limit = new CancellationTokenSource(HintLimit, context.Time);
        try
        {
            await change(limit.Token);
        }
        catch (Exception exception) when (exception is MoveException or OperationCanceledException)
        {
            var why = exception is MoveException ? exception.Message : "Consul did not answer in time";
            await notes.WriteLineAsync($"Warning: {effect}: {why}");
        }
    }
}
