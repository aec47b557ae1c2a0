using System.Buffers;
using System.Text;

namespace MailProxy.Protocols.Tests.Lines;

/// <summary>Cuts the same octets into segments in all the ways in which they may arrive.</summary>
internal static class Cuts
{
    /// <summary>Uses Latin-1, so that a test can write any octet.</summary>
    public static byte[] Octets(string text) => Encoding.Latin1.GetBytes(text);

    public static string Text(ReadOnlySpan<byte> octets) => Encoding.Latin1.GetString(octets);

    public static string Text(in ReadOnlySequence<byte> octets) => Encoding.Latin1.GetString(octets);

    public static IEnumerable<ReadOnlySequence<byte>> Of(string text) => Of(Octets(text));

    /// <summary>Returns several versions of the octets: uncut, cut in two (once for each position), and cut into single octets.</summary>
    public static IEnumerable<ReadOnlySequence<byte>> Of(byte[] octets)
    {
        yield return new ReadOnlySequence<byte>(octets);
        for (var cut = 0; cut <= octets.Length; cut++)
        {
            yield return Join([octets[..cut], octets[cut..]]);
        }

        yield return Join(octets.Select(octet => new[] { octet }));
    }

    public static ReadOnlySequence<byte> Join(IEnumerable<byte[]> pieces)
    {
        Piece? first = null;
        Piece? last = null;
        foreach (var piece in pieces)
        {
            last = new Piece(piece, last);
            first ??= last;
        }

        return first is null ? ReadOnlySequence<byte>.Empty : new ReadOnlySequence<byte>(first, 0, last!, last!.Memory.Length);
    }

    private sealed class Piece : ReadOnlySequenceSegment<byte>
    {
        public Piece(byte[] octets, Piece? before)
        {
            Memory = octets;
            RunningIndex = before is null ? 0 : before.RunningIndex + before.Memory.Length;
            before?.Next = this;
        }
    }
}
