namespace MailProxy.Proxy.Relay;

/// <summary>
/// The full pieces of a message without milters, from which the stores get it after a pause. Pieces are kept even while they
/// are streamed, because any sender may stall later. A lack of room matters only if the sender does.
/// </summary>
internal sealed class MessageCopy(SessionContext session, RelayServices services) : IDisposable
{
    private MessageSpool? _spool;
    private Exception? _problem;

    public async ValueTask AppendAsync(ReadOnlyMemory<byte> piece)
    {
        if (_problem is not null)
        {
            return;
        }

        _spool ??= services.SpoolRoom.NewSpool(session.Client, services.Settings);
        try
        {
            await _spool.AppendAsync(piece);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _problem = exception;
            _spool.Dispose();
        }

        await session.Connection.ReturnHomeAsync();
    }

    /// <summary>Sends the message to its stores, without its end. Returns the reply if it is refused, otherwise null.</summary>
    /// <param name="rest">What came after the last full piece.</param>
    public async ValueTask<RelayReply?> SendAsync(
        RelayTransaction transaction, RelayMessage output, byte[] rest, SessionDeadline clock)
    {
        if (_problem is not null)
        {
            return SpoolRoom.Refuse(_problem, session, services);
        }

        if ((await transaction.ResumeAsync(clock) ?? output.UseStores()) is { } refusal)
        {
            return refusal;
        }

        await output.BeginAtStoresAsync(trace: default);
        if (_spool is not null && await PassOnAsync(_spool, output) is { } unread)
        {
            return unread;
        }

        await output.PassOnAsync(rest);
        return null;
    }

    public void Dispose() => _spool?.Dispose();

    private async ValueTask<RelayReply?> PassOnAsync(MessageSpool spool, RelayMessage output)
    {
        var piece = new byte[MessagePiece.FullLength];
        for (var position = 0L; position < spool.Length && output.IsWanted;)
        {
            int length;
            try
            {
                length = await spool.ReadAsync(position, piece);
            }
            catch (IOException exception)
            {
                return SpoolRoom.Refuse(exception, session, services);
            }
            finally
            {
                await session.Connection.ReturnHomeAsync();
            }

            position += length;
            await output.PassOnAsync(piece.AsMemory(0, length));
        }

        return null;
    }
}
