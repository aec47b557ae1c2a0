namespace MailProxy.Store.Engine.Copies;

/// <summary>Reads a store for a <see cref="StoreCopy"/>: its rows page by page, and the contents that the copy asks for.</summary>
internal sealed class CopySource(StoreParts parts)
{
    private const int RowsPerPage = 1_000;

    // Contents that were sent lately are remembered, so that the copy shares them as well. Links to the same content mostly have near numbers.
    private const int RememberedContents = 200_000;

    private readonly Dictionary<byte[], ulong> _sent = new(KeyComparer.Instance);
    private int _table;
    private byte[] _start = [];

    /// <summary>Returns the store's id, and gives the store one if it has none.</summary>
    public ulong TakeId()
    {
        if (parts.Database.GetNumber(StoreKeys.StoreId) is null)
        {
            parts.Committer.Commit(group => group.SetRow(StoreTable.Default, StoreKeys.StoreId, RandomNumberGenerator.GetBytes(sizeof(ulong))));
        }

        return parts.Database.GetNumber(StoreKeys.StoreId)!.Value;
    }

    /// <summary>Reads the next page. Returns null after the last one. If the store can change meanwhile, call this on the committer's thread.</summary>
    public TablePage? NextPage()
    {
        if (_table == SharedRows.Tables.Length)
        {
            return null;
        }

        using var rows = new StoreBatch();
        var table = SharedRows.Tables[_table];
        var page = new TablePage(table, _start, parts.Database.ReadPage(table, _start, RowsPerPage, rows), rows.Octets.ToArray());
        (_table, _start) = page.End is null ? (_table + 1, []) : (_table, page.End);
        return page;
    }

    /// <summary>Opens a link's content. Returns null if the link has been released.</summary>
    /// <exception cref="IOException">The content is missing, or cannot be read.</exception>
    public Stream? Open(ulong link)
    {
        var content = parts.Readers.Open(link);
        if (parts.Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null)
        {
            return content ?? throw new IOException($"The content of link {link} is missing. Restore it from a backup, or expunge its message.");
        }

        content?.Dispose();
        return null;
    }

    /// <summary>Returns an earlier link with the same content, if there is one. The stream is at its start afterwards.</summary>
    public ulong? FindEqual(ulong link, Stream content)
    {
        var digest = SHA256.HashData(content);
        content.Position = 0;
        if (_sent.Count == RememberedContents)
        {
            _sent.Clear();
        }

        if (_sent.TryAdd(digest, link))
        {
            return null;
        }

        // If the copy has lost the earlier link, it asks again. A link refers only to a lower one, so the lowest link then gets the content itself.
        (var earlier, _sent[digest]) = (_sent[digest], link);
        return earlier < link ? earlier : null;
    }
}
