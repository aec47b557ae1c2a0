namespace MailProxy.Proxy.Relay;

/// <summary>A quick sender's message. Each full piece goes to every store before the next is read. It is spooled too, because any sender may stall.</summary>
internal sealed class StreamedMessage(SpooledMessage copy) : IMessageSink
{
    public ValueTask BeginAsync(RelayMessage message)
    {
        message.UseStores();
        return message.BeginAtStoresAsync(message.Trace());
    }

    // The last bytes wait for the end of the message.
    public async ValueTask TakeAsync(RelayMessage message, MessagePiece piece, int count, bool isLast)
    {
        if (piece.IsFull && !isLast)
        {
            await copy.AppendAsync(piece.AsOctets());
            await message.SendPieceAsync();
        }
    }

    public IMessageSink AfterPause() => copy;

    public ValueTask<RelayReply?> CompleteAsync(RelayMessage message, MessagePiece piece) => ValueTask.FromResult<RelayReply?>(null);

    public void Dispose() => copy.Dispose();
}
