namespace MailProxy.Moves.ForeignStores.Copies;

/// <summary>A tool such as <c>doveadm sync</c> copies the mark of an old copy along. It counts only at the store that its record names.</summary>
internal sealed class MarkOwner(string store)
{
    private (uint UidValidity, uint UidNext, bool IsCopied) _last;

    /// <summary>True if the newest record names another store. Those of 1.2.0 name none.</summary>
    public async Task<bool> IsCopiedAsync(ImapSession session, Folder mark, CancellationToken stop)
    {
        if (mark.UidNext <= 1)
        {
            return false;
        }

        if ((_last.UidValidity, _last.UidNext) != (mark.UidValidity, mark.UidNext))
        {
            await session.ExamineAsync(mark, stop);
            var newest = await session.FetchAsync(mark.UidNext - 1, stop);
            await session.TryCloseAsync(stop);
            var named = newest is var (content, _) && OldCopy.IsRecord(content) ? CopyRecord.Parse(Encoding.Latin1.GetString(content)).Store : "";
            _last = (mark.UidValidity, mark.UidNext, named.Length > 0 && named != store);
        }

        return _last.IsCopied;
    }
}
