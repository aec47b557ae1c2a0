namespace MailProxy.Store.Serving;

/// <summary>Finds the end of the first line in a buffer.</summary>
internal delegate ReadStatus LineFraming(in ReadOnlySequence<byte> buffer, out SequencePosition end);
