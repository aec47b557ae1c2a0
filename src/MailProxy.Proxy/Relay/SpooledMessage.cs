namespace MailProxy.Proxy.Relay;

/// <summary>A slow sender's message. The stores get it from the spool when it is complete. A lack of room matters only then.</summary>
/// <param name="clock">The deadline for the whole message.</param>
internal sealed class SpooledMessage(RelayTransaction transaction, SessionContext session, RelayServices services, SessionDeadline clock) : IMessageSink
{
    private MessageSpool? _spool;
    private Exception? _problem;

    // No store is in use, so the trace header only begins the first piece.
    public ValueTask BeginAsync(RelayMessage message) => message.BeginAtStoresAsync(message.Trace());

    public async ValueTask TakeAsync(RelayMessage message, MessagePiece piece, int count, bool isLast)
    {
        if (piece.IsFull && !isLast)
        {
            await AppendAsync(piece.AsOctets());
            piece.Clear();
        }
    }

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

    public async ValueTask<RelayReply?> CompleteAsync(RelayMessage message, MessagePiece piece)
    {
        if (!message.IsWanted)
        {
            return null;
        }

        if (_problem is not null)
        {
            return SpoolRoom.Refuse(_problem, session, services);
        }

        var rest = piece.Content.ToArray();
        if ((await transaction.ResumeAsync(clock) ?? message.UseStores()) is { } refusal)
        {
            return refusal;
        }

        await message.BeginAtStoresAsync(trace: default);
        if (_spool is not null && await PassOnAsync(_spool, message) is { } unread)
        {
            return unread;
        }

        await message.PassOnAsync(rest);
        return null;
    }

    public void Dispose() => _spool?.Dispose();

    private async ValueTask<RelayReply?> PassOnAsync(MessageSpool spool, RelayMessage message)
    {
        var piece = new byte[MessagePiece.FullLength];
        for (var position = 0L; position < spool.Length && message.IsWanted;)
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
            await message.PassOnAsync(piece.AsMemory(0, length));
        }

        return null;
    }
}
