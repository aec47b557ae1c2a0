namespace MailProxy.Store.Mime;

public sealed class MimeKitMessageAnalyzer : IMessageAnalyzer
{
    public ValueTask<MessageStructure> AnalyzeAsync(Stream content, CancellationToken cancellationToken)
    {
        var root = MimeTreeReader.Read(content, cancellationToken);
        var writer = new ArrayBufferWriter<byte>(512);
        new EnvelopeWriter(writer).Write(root.Header);
        var envelope = Take(writer);
        BodyWriter.Write(writer, root, extended: false);
        var body = Take(writer);
        BodyWriter.Write(writer, root, extended: true);
        return ValueTask.FromResult(new MessageStructure(envelope, body, Take(writer)));
    }

    private static byte[] Take(ArrayBufferWriter<byte> writer)
    {
        var octets = writer.WrittenSpan.ToArray();
        writer.ResetWrittenCount();
        return octets;
    }
}
