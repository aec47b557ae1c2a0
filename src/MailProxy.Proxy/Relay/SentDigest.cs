namespace MailProxy.Proxy.Relay;

/// <summary>
/// The digest of a message as its client sent it. Chunks count as DATA would carry them (RFC 5321 4.5.2), because a sender
/// may repeat a message by the other command.
/// </summary>
internal sealed class SentDigest(string sender) : IDisposable
{
    private readonly CopyDigest _digest = new(sender);
    private bool _hasChunks;
    private bool _isAtLineStart = true;

    public void Append(in ReadOnlySequence<byte> octets, bool isChunk)
    {
        _hasChunks = isChunk;
        foreach (var piece in octets)
        {
            if (isChunk)
            {
                AppendWithDots(piece.Span);
            }
            else
            {
                _digest.Append(piece.Span);
            }
        }
    }

    public byte[] End()
    {
        if (_hasChunks)
        {
            _digest.Append(".\r\n"u8);
        }

        return _digest.End();
    }

    public void Dispose() => _digest.Dispose();

    private void AppendWithDots(ReadOnlySpan<byte> octets)
    {
        while (!octets.IsEmpty)
        {
            if (_isAtLineStart && octets[0] == '.')
            {
                _digest.Append("."u8);
            }

            var lineEnd = octets.IndexOf("\n."u8);
            var length = lineEnd < 0 ? octets.Length : lineEnd + 1;
            _digest.Append(octets[..length]);
            _isAtLineStart = octets[length - 1] == '\n';
            octets = octets[length..];
        }
    }
}
