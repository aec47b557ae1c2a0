namespace MailProxy.Store.Engine.Contents;

/// <summary>
/// Opens message content, and tracks which links are being read. The <see cref="Sweeper"/> does not remove a link until its last reader has finished.
/// </summary>
internal sealed class LinkReaders(IMessageContents contents)
{
    private readonly Dictionary<ulong, (int Count, Action? Then)> _read = [];

    /// <summary>
    /// Opens a link's content. Returns null if there is none. The link may have been released just before this call, so the caller must check afterwards that
    /// the message still exists.
    /// </summary>
    public MessageContent? Open(ulong link)
    {
        lock (_read)
        {
            var (count, then) = _read.GetValueOrDefault(link);
            _read[link] = (count + 1, then);
        }

        MessageContent? content = null;
        try
        {
            content = contents.Open(link);
            content?.Closed = () => Close(link);
            return content;
        }
        finally
        {
            if (content is null)
            {
                Close(link);
            }
        }
    }

    /// <summary>Returns true if the link is being read. The given action then runs when the last reader has finished.</summary>
    public bool TryWait(ulong link, Action then)
    {
        lock (_read)
        {
            var isRead = _read.TryGetValue(link, out var readers);
            if (isRead)
            {
                _read[link] = (readers.Count, then);
            }

            return isRead;
        }
    }

    private void Close(ulong link)
    {
        Action? then;
        lock (_read)
        {
            (var count, then) = _read[link];
            if (count > 1)
            {
                _read[link] = (count - 1, then);
                return;
            }

            _read.Remove(link);
        }

        then?.Invoke();
    }
}
