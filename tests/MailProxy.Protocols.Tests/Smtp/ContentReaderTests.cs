using System.Buffers;
using MailProxy.Protocols.Smtp;
using MailProxy.Protocols.Tests.Lines;
using Xunit;

namespace MailProxy.Protocols.Tests.Smtp;

/// <summary>The reader checks up to 64 octets at once. That must give the same result as reading one octet at a time.</summary>
public sealed class ContentReaderTests
{
    [Theory]
    [InlineData("\r\n")]
    [InlineData("\r\n\r\n")]
    [InlineData("\r\n..")]
    [InlineData("\r\n.\r\n")]
    [InlineData("\n")]
    [InlineData("\r")]
    [InlineData("\r\r\n")]
    [InlineData("\r\n\n")]
    [InlineData("\n.\n")]
    [InlineData("\n.\r\n")]
    [InlineData("\r.\r\n")]
    [InlineData("\r\n.\n")]
    [InlineData("\r\n\n.\r\n")]
    [InlineData("\n\r\n.\r\n")]
    [InlineData("\nline\r\n.\r\n")]
    public void A_line_end_or_dot_is_found_at_each_place_in_a_block(string special)
    {
        for (var before = 0; before <= 140; before++)
        {
            var wire = Cuts.Octets($"{new string('a', before)}{special}{new string('b', 70)}\r\n{new string('c', 70)}\r\n.\r\nNOOP\r\n");
            var alone = Cuts.Join(wire.Chunk(1));
            for (var cut = before; cut <= before + special.Length + 3; cut++)
            {
                Assert.Equal(Read(alone), Read(Cuts.Join([wire[..cut], wire[cut..]])));
            }

            Assert.Equal(Read(alone), Read(new(wire)));
        }
    }

    private static string Read(ReadOnlySequence<byte> wire)
    {
        ArrayBufferWriter<byte> strict = new(), loose = new();
        var reader = new DotReader();
        var strictStatus = reader.TryRead(wire, strict, out var strictEnd);
        var looseStatus = new LooseContentReader(isDotted: true).TryRead(wire, loose, out var looseEnd);
        return string.Join(
            '|', strictStatus, reader.HasBareLineEnd, Cuts.Text(strict.WrittenSpan), wire.Slice(strictEnd).Length,
            looseStatus, Cuts.Text(loose.WrittenSpan), wire.Slice(looseEnd).Length);
    }
}
