using MailProxy.Store.Engine.Heap;

namespace MailProxy.Store.Engine.Repair;

/// <summary>
/// How far the store's logs reached at its last start or orderly stop. A log that ends earlier is damaged, however clean its end looks. The file has a line
/// of JSON and a line with its checksum. An old mark does no harm, because it only asks for less.
/// </summary>
/// <param name="Time">Unix time at which the mark was made.</param>
/// <param name="Files">The length of the intact part of RocksDB's manifest and, after a stop, of each of its logs, by file name.</param>
internal sealed record ReachMark(EngineKind Engine, long Time, HeapPosition HeapEnd, Dictionary<string, long> Files)
{
    /// <summary>The <see cref="NativeFiles.IdentityOf"/> of the mark's own file.</summary>
    public long Identity { get; init; }

    /// <summary>True if the mark's file is a copy. The whole folder then comes from a backup, or was moved to another disk.</summary>
    [JsonIgnore]
    public bool IsCopied { get; private init; }

    /// <summary>Returns null if there is no mark, or if it is damaged.</summary>
    public static ReachMark? Read(StoreFolders folders) =>
        new DiskFiles().ReadAll(folders.Reached) is { } content && content.AsSpan().IndexOf((byte)'\n') is > 0 and var end
        && content.AsSpan(end).SequenceEqual(ChecksumOf(content.AsSpan(0, end)))
        && JsonSerializer.Deserialize(content.AsSpan(0, end), RepairJson.Default.ReachMark) is { } mark
            ? mark with { IsCopied = mark.Identity != NativeFiles.IdentityOf(folders.Reached) } : null;

    /// <param name="staysCopied">True to keep <see cref="IsCopied"/> as it is.</param>
    /// <param name="isCounted">False before the store is open, because its counters begin then.</param>
    public void Write(StoreFolders folders, bool staysCopied = false, bool isCounted = false)
    {
        var (files, draft) = (isCounted ? folders.Files : new DiskFiles(), folders.Reached + ".new");
        files.Remove(draft);
        using (var file = files.Create(draft))
        {
            var identity = staysCopied && IsCopied ? -1 : NativeFiles.IdentityOf(draft);
            var json = JsonSerializer.SerializeToUtf8Bytes(this with { Identity = identity }, RepairJson.Default.ReachMark);
            files.Write(file, [.. json, .. ChecksumOf(json)], 0);
            files.Sync(file);
        }

        files.Rename(draft, folders.Reached);
        files.SyncFolder(folders.Data);
    }

    private static byte[] ChecksumOf(ReadOnlySpan<byte> json) => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\n{Crc32C.Of(json):x8}\n"));
}
