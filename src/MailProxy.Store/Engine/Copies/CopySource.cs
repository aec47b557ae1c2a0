namespace MailProxy.Store.Engine.Copies;

/// <summary>
/// Reads a store's data for a replica (<see cref="StoreCopy"/>): the database rows page by page, and the message content that the replica asks for.
/// </summary>
internal sealed class CopySource(StoreParts parts)
{
    private const int RowsPerPage = 1_000;

    // The maximum number of digests in the cache of recently sent content. The cache finds links (references to message content) whose content is the same, so
    // that the replica stores it only once. Remembering recent content is enough, because such links usually have numbers that are close together.
    private const int RememberedContents = 200_000;

    private readonly Dictionary<byte[], ulong> _sent = new(KeyComparer.Instance);
    private int _table;
    private byte[] _start = [];

    /// <summary>Returns the store's id. Creates the id if the store has none yet.</summary>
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
    /// <exception cref="DamagedContentException">The content is missing or damaged.</exception>
    public Stream? Open(ulong link)
    {
        var content = parts.Readers.Open(link);
        if (parts.Database.Get(StoreTable.Structures, StoreKeys.Number(link)) is not null)
        {
            return MessageContent.Checked(content ?? throw new DamagedContentException("Its content is missing."));
        }


        content?.Dispose();
        return null;
    }

    /// <summary>Looks for a link that was already sent and has the same content. Returns that link, or null. Rewinds the stream to its start.</summary>
    public ulong? FindEqual(ulong link, Stream content)
    {
        // Empty content may stand for a damaged message, of which the replica has a good copy.
        if (content.Length == 0)
        {
            return null;
        }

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

        // If the replica no longer has the earlier link, it asks for the current link again. An endless loop is impossible, because this method returns only a
        // link with a lower number than the current one. So the link with the lowest number is always sent with its content.
        (var earlier, _sent[digest]) = (_sent[digest], link);
        return earlier < link ? earlier : null;
    }
}
