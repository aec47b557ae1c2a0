namespace MailProxy.Directory.Tests.Providers.File;

/// <summary>Returns only the first octets of a file until the reader seeks back to the beginning.</summary>
internal sealed class GrowingStream(byte[] octets, int first) : MemoryStream(octets, writable: false)
{
    private bool _isWhole;

    public override long Position
    {
        get => base.Position;
        set => (base.Position, _isWhole) = (value, true);
    }

    public override int Read(Span<byte> buffer) => base.Read(_isWhole ? buffer : buffer[..(int)Math.Min(buffer.Length, first - Position)]);
}
