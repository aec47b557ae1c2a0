namespace MailProxy.Store.Engine.Contents;

/// <summary>Message content that is read from the start of a file, up to the given length.</summary>
/// <param name="ownsFile">True if disposing the stream closes the file.</param>
internal sealed class FileContent(DiskFiles files, SafeFileHandle file, long length, bool ownsFile) : MessageContent(length)
{
    protected override int ReadAt(long offset, Span<byte> buffer) => files.Read(file, buffer, offset);

    protected override void Dispose(bool disposing)
    {
        if (ownsFile)
        {
            file.Dispose();
        }

        base.Dispose(disposing);
    }
}
