using System.Collections.Concurrent;

namespace MailProxy.Moves.OldCopies;

/// <summary>
/// Save, delete, verify, release. Mail is written to a set-aside file before it is deleted, and leaves that file only if
/// the live mailbox returns its content after the deletion. This needs no foresight of how two stores may share files.
/// One object serves one command. Each member throws <see cref="MoveException"/>.
/// </summary>
internal sealed class SavedMail(MoveContext context)
{
    // What this command has written need not be read again.
    private readonly ConcurrentDictionary<string, SavedContents> _contents = [];

    /// <summary>Null until a deletion has harmed a live mailbox. From then on, this command saves and so deletes nothing.</summary>
    public string? Alarm { get; private set; }

    /// <summary>Writes a file, and syncs it. Returns null if the items have no message and no script.</summary>
    /// <param name="contents">Has got each item by the time that it is written.</param>
    public async Task<SetAsideFile?> SaveAsync(
        string user, string store, IAsyncEnumerable<MailItem> items, SavedContents contents, CancellationToken stop)
    {
        if (Alarm is not null)
        {
            throw new MoveException("nothing more is deleted, because the stores may share files") { Cause = MoveCauses.SameFiles };
        }

        var file = await new LocalSetAside(context).WriteAsync(user, store, SetAsideCauses.Unverified, items, stop);
        if (file is not null)
        {
            _contents[file.Name] = contents;
        }

        return file;
    }

    /// <summary>Returns the user's files on this machine that wait to be verified.</summary>
    public List<SetAsideFile> ListUnverified(string user) =>
        [.. context.SetAside.ListOf(user).Where(file => file.Cause == SetAsideCauses.Unverified)];

    /// <summary>Returns the users whose files from this store wait to be verified on this machine.</summary>
    public IEnumerable<string> ListUnverifiedUsers(string store) =>
        context.SetAside.ListFrom(store).Where(file => file.Cause == SetAsideCauses.Unverified).Select(file => file.User);

    /// <summary>Deletes a file of <see cref="SaveAsync"/>. Only for a caller that has deleted nothing since.</summary>
    public Task DiscardAsync(SetAsideFile file)
    {
        _contents.TryRemove(file.Name, out _);
        return context.SetAside.DeleteAsync(file);
    }

    /// <summary>Verifies and releases the files with mail from one store. The caller must keep other commands off the user.</summary>
    /// <returns>The files that stay.</returns>
    public async Task<List<SetAsideFile>> ReleaseAsync(ReleaseOrder order, CancellationToken stop)
    {
        var files = ListUnverified(order.User).FindAll(file => file.Store == order.Store);
        if (files.Count == 0)
        {
            return [];
        }

        // The deletion must be over, also on the disk, before the look at the live mailbox proves anything.
        await new StrayBackups(context, order.Notes).RequireNoneAsync(order.User, order.Store, TimeSpan.Zero, order.Move, stop);
        var isFreed = await context.CopiesAt(context.ServerOf(order.Store, order.User, null)).TryFreeAsync(order, stop);

        var release = new Release(context, order, isFreed, ContentsOfAsync);
        try
        {
            return await release.RunAsync(files, stop);
        }
        catch (MoveException exception) when (exception.Cause == MoveCauses.SameFiles)
        {
            Alarm ??= exception.Message;
            throw;
        }
        finally
        {
            files.ForEach(file => _contents.TryRemove(file.Name, out _));
        }
    }

    private async Task<SavedContents> ContentsOfAsync(SetAsideFile file, CancellationToken stop)
    {
        if (_contents.TryGetValue(file.Name, out var known))
        {
            return known;
        }

        var contents = new SavedContents();
        await foreach (var item in new FoundFile(file, Keeper: null, IsElsewhere: false).ReadAsync(stop))
        {
            contents.Add(item);
        }

        return contents;
    }
}
