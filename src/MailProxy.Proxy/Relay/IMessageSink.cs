namespace MailProxy.Proxy.Relay;

/// <summary>Where the content of a <see cref="RelayMessage"/> goes while it arrives: it is streamed, spooled or miltered.</summary>
internal interface IMessageSink : IDisposable
{
    /// <summary>An estimate of the sink's own buffers, without the spool.</summary>
    int HeldBytes => 0;

    /// <summary>True if the stores get another header or body than the client has sent.</summary>
    bool IsEdited => false;

    ValueTask BeginAsync(RelayMessage message);

    /// <summary>Takes the bytes that were just added to the piece of a message that is still wanted. What it leaves in the piece comes again.</summary>
    ValueTask TakeAsync(RelayMessage message, MessagePiece piece, int count, bool isLast);

    /// <summary>Returns the sink for the rest of the message, after the stores' connections were given back.</summary>
    IMessageSink AfterPause() => this;

    /// <summary>Lets the stores have the whole message, apart from the last piece and its end.</summary>
    /// <returns>Null if the caller may send these. Otherwise the reply for the client.</returns>
    ValueTask<RelayReply?> CompleteAsync(RelayMessage message, MessagePiece piece);
}
