namespace MailProxy.Store.Imap.Append;

/// <summary>
/// A message that came as a binary literal (RFC 3516 4.4). Its binary parts are stored in base64, because POP3 and BODY[] cannot carry NUL and bare line ends.
/// </summary>
internal sealed class BinaryMessage : IAsyncDisposable
{
    // The number of octets that base64 encodes as one line of 76 characters.
    private const int LineOctets = 57;

    private FileStream? _spool;

    /// <exception cref="StoreFaultException">The folder for temporary files cannot be written.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> octets, CancellationToken cancellationToken)
    {
        try
        {
            if (_spool is null)
            {
                // Only the store's system account can read the temporary file. The file is unlinked at once, so that a crash leaves nothing behind.
                var path = Path.GetTempFileName();
                _spool = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);
                File.Delete(path);
            }

            await _spool.WriteAsync(octets, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw StoreFaultException.From(error, "receiving a binary message");
        }
    }

    public async ValueTask CopyToAsync(CrlfWriter target, CancellationToken cancellationToken)
    {
        if (_spool is not { Length: > 0 } content)
        {
            return;
        }

        var done = content.Position = 0;
        var buffer = new byte[256 * LineOctets];
        foreach (var part in MimeTreeReader.Read(content, cancellationToken).Leaves.Where(part => DecodedPart.EncodingOf(part) == ContentEncoding.Binary))
        {
            var fields = HeaderFieldScanner.Select(content, part.Begin, part.HeaderEnd, ["Content-Transfer-Encoding"], selectNamed: false);
            await target.CopyAsync(content, fields.Prepend(new(done, part.Begin - done)), cancellationToken);
            await target.WriteAsync("Content-Transfer-Encoding: base64\r\n\r\n"u8.ToArray(), cancellationToken);
            content.Position = part.HeaderEnd;
            for (var left = part.Size; left > 0; left -= buffer.Length)
            {
                var some = buffer.AsMemory(0, (int)Math.Min(left, buffer.Length));
                await content.ReadExactlyAsync(some, cancellationToken);
                var lines = Convert.ToBase64String(some.Span, Base64FormattingOptions.InsertLineBreaks) + "\r\n";
                await target.WriteAsync(Encoding.ASCII.GetBytes(lines), cancellationToken);
            }

            done = part.End;
        }

        await target.CopyAsync(content, [new(done, content.Length - done)], cancellationToken);
    }

    public ValueTask DisposeAsync() => _spool?.DisposeAsync() ?? ValueTask.CompletedTask;
}
