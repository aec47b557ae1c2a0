using MailProxy.Transport.Tls;
using Xunit;

namespace MailProxy.Transport.Tests.Tls;

public sealed class HandshakeSizeTests
{
    [Theory]
    [InlineData(1, HandshakeSize.MostInHello, false)]
    [InlineData(1, HandshakeSize.MostInHello + 1, true)]
    [InlineData(11, HandshakeSize.MostInMessage, false)]
    [InlineData(11, HandshakeSize.MostInMessage + 1, true)]
    public void A_message_may_announce_its_limit_also_behind_a_first_hello_and_in_records_of_one_octet(byte type, int length, bool isExceeded)
    {
        byte[] announced = [type, (byte)(length >> 16), (byte)((length >> 8) & 255), (byte)(length & 255)];
        byte[] before = [.. RawHello.Of(0x0303, RawHello.ForEcdsa), .. RawHello.Records(20, [1])];

        Assert.Equal(isExceeded, Read(RawHello.Records(22, announced)).IsExceeded);
        Assert.Equal(isExceeded, Read([.. before, .. RawHello.Records(22, announced, each: 1)]).IsExceeded);
    }

    [Fact]
    public void A_part_of_a_record_is_not_judged_because_it_may_be_encrypted()
    {
        var finished = RawHello.Records(22, [.. Enumerable.Repeat((byte)255, 40)]);

        Assert.False(Read([.. RawHello.Of(0x0303, RawHello.ForEcdsa), .. RawHello.Records(20, [1]), .. finished[..^1]]).IsExceeded);
    }

    [Fact]
    public void An_ordinary_handshake_holds_nothing_extra_but_an_encrypted_octet_may_announce_a_chain()
    {
        byte[] ordinary = [.. RawHello.Padded(2_000), .. RawHello.Records(20, [1])];

        Assert.Equal(0, Read(ordinary).ExtraBytes);
        Assert.Equal(0, Read([.. ordinary, .. RawHello.Padded(2_000)]).ExtraBytes);
        Assert.InRange(Read([.. ordinary, .. RawHello.Records(23, new byte[30])]).ExtraBytes, 100 * 1024, 150 * 1024);
        Assert.True(Read([.. ordinary, .. RawHello.Records(23, new byte[120_000])]).IsExceeded);
    }

    [Fact]
    public void The_answer_is_the_same_however_the_octets_are_cut()
    {
        var (random, exceeded) = (new Random(1), 0);
        for (var round = 0; round < 2_000; round++)
        {
            byte[] octets = [.. Enumerable.Range(0, random.Next(1, 6)).SelectMany(_ => RawHello.Records(
                (byte)random.Next(20, 24), [1, (byte)random.Next(2), .. random.GetItems<byte>([0, 1, 11, 200], random.Next(40))], random.Next(1, 50)))];
            var (whole, cut) = (Read(octets), new HandshakeSize());
            foreach (var piece in octets.Chunk(random.Next(1, 9)))
            {
                cut.Received(piece);
            }

            Assert.Equal((whole.IsExceeded, whole.ExtraBytes), (cut.IsExceeded, cut.ExtraBytes));
            exceeded += whole.IsExceeded ? 1 : 0;
        }

        Assert.InRange(exceeded, 100, 1_900);
    }

    private static HandshakeSize Read(byte[] octets)
    {
        var size = new HandshakeSize();
        size.Received(octets);
        return size;
    }
}
