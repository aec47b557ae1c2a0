using MailProxy.Store.Engine.Blobs;

namespace MailProxy.Store.Engine.Heap;

/// <summary>Sets the messages of a batch aside whose rows are lost.</summary>
internal sealed class LooseBlobs(SetAside aside, SingleInstance setting)
{
    public SetAside Aside => aside;

    /// <summary>Writes a file for each message, and returns the files' paths.</summary>
    /// <param name="blobs">The blobs that no row refers to, in the order of the file.</param>
    /// <param name="isCut">True if the file ends within the batch, which a crash explains.</param>
    public List<string> Save(DiskFiles files, string path, IEnumerable<(long Offset, HeapRecord? Record)> blobs, bool isCut)
    {
        List<string> saved = [];
        List<long> pieces = [];
        var isWhole = true;
        foreach ((var offset, var record) in blobs)
        {
            // A message's blobs follow each other, and all but the last one are full. With other settings, only the rows know what belongs together.
            isWhole &= record is not null || pieces.Count == 0;
            pieces.AddRange(record is null ? [] : [offset]);
            if (record is { Length: < Piece.MaxOctets } && setting == SingleInstance.Delivery)
            {
                Save();
            }
        }

        isWhole = false;
        Save();
        return saved;

        void Save()
        {
            isWhole &= pieces.TrueForAll(offset => Copy(offset, Stream.Null));
            if (pieces.Count > 0 && (isWhole || !isCut))
            {
                var ending = !isWhole ? SetAside.Damaged : isCut ? SetAside.Unrecorded : SetAside.Message;
                var name = string.Create(CultureInfo.InvariantCulture, $"{Path.GetFileNameWithoutExtension(path)}-{pieces[0]:d9}{ending}");
                saved.Add(aside.Write(aside.NewPath(name), file => pieces.ForEach(offset => Copy(offset, file))));
            }

            (pieces, isWhole) = ([], true);
        }

        bool Copy(long offset, Stream file)
        {
            using var reader = new RecordReader(files, path, offset);
            reader.MoveNext();
            var isIntact = reader.TryReadPayload(out var payload);
            file.Write(payload);
            return isIntact;
        }
    }
}
