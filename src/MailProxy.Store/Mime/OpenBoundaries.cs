namespace MailProxy.Store.Mime;

/// <summary>The boundaries of the multiparts that a reader is in. Each of them ends all parts inside its multipart (RFC 2046 5.1.2).</summary>
internal sealed class OpenBoundaries
{
    private readonly List<byte[]> _markers = [];

    public int Count => _markers.Count;

    /// <summary>Adds a boundary, in which each char stands for one octet.</summary>
    public void Push(string boundary) => _markers.Add(Encoding.Latin1.GetBytes("--" + boundary));

    public void Pop() => _markers.RemoveAt(_markers.Count - 1);

    /// <summary>Finds the innermost multipart whose boundary is this line. The outermost multipart has level 1.</summary>
    public (int Level, bool IsLast)? Match(ReadOnlySpan<byte> line)
    {
        if (!line.StartsWith("--"u8))
        {
            return null;
        }

        line = line.TrimEnd(" \t\r\n"u8);
        var last = line.EndsWith("--"u8) ? line[..^2] : [];
        for (var level = _markers.Count; level > 0; level--)
        {
            var marker = _markers[level - 1];
            if ((marker.Length == line.Length && line.SequenceEqual(marker)) || (marker.Length == last.Length && last.SequenceEqual(marker)))
            {
                return (level, marker.Length == last.Length);
            }
        }

        return null;
    }
}
