namespace MailProxy.Proxy.Wire;

/// <summary>Parses one command or reply from the received bytes. The parser must copy all data that the value needs, because the buffer is reused.</summary>
internal delegate ReadStatus WireParser<T>(in ReadOnlySequence<byte> buffer, out T? value, out SequencePosition end);
