namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>Returns its octets in pieces of random lengths, and never waits.</summary>
internal sealed class CutStream(byte[] octets, Random random) : MemoryStream(octets, writable: false)
{
    // In a derived class, MemoryStream passes all other reads to this method.
    public override int Read(byte[] buffer, int offset, int count) =>
        base.Read(buffer, offset, Math.Min(count, 1 + random.Next(1 + (int)(Length / 4))));
}
