namespace MailProxy.Store.Engine.Repair;

/// <summary>Finds set-aside files without checksums that are a backup's message, but cut short or with one octet changed.</summary>
internal sealed class SpoiledCopies
{
    // A file that is cut within this many octets is not recognized.
    private const int HeadOctets = 64;

    private readonly ILookup<long, string> _bySize;
    private readonly ILookup<uint, string> _byHead;

    public SpoiledCopies(List<string> paths) => (_bySize, _byHead) = (paths.ToLookup(path => new FileInfo(path).Length), paths.ToLookup(path =>
    {
        using var file = File.OpenRead(path);
        return HeadOf(file);
    }));

    /// <summary>Returns the files that may be spoiled copies of this content, and rewinds it.</summary>
    public List<string> Of(Stream content)
    {
        var candidates = _byHead[HeadOf(content)].Where(path => new FileInfo(path).Length < content.Length).Concat(_bySize[content.Length]).ToList();
        content.Position = 0;
        if (candidates.Count == 0)
        {
            return [];
        }

        var good = new byte[content.Length];
        content.ReadExactly(good);
        content.Position = 0;
        return candidates.FindAll(path => File.ReadAllBytes(path) is var file && file.AsSpan().CommonPrefixLength(good) is var same
            && (same == file.Length || (file.Length == good.Length && file.AsSpan(same + 1).SequenceEqual(good.AsSpan(same + 1)))));
    }

    private static uint HeadOf(Stream content)
    {
        var head = new byte[HeadOctets];
        return Crc32C.Of(head.AsSpan(0, content.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)));
    }
}
