using System.Text;
using MailProxy.Store.Mime;
using MimeKit;
using Xunit;

namespace MailProxy.Store.Tests.Mime;

public sealed class MimeTreeReaderTests
{
    private static readonly string[] Pieces =
    [
        "Content-Type: multipart/mixed; boundary=a\n\n--a\n", "Content-Type: multipart/digest;\n boundary=\"b\"\n\n--b\n", "Content-Type: message/rfc822\n\n",
        "Content-Type: multipart/mixed; boundary*0=a; boundary*1=b\n\n", "Content-Type: multipart/mixed\n\n", "Content-Transfer-Encoding: base64\n",
        "Content-Type : text/html\n", "--a\n", "--a\n", "--b \n", "--ab\n", "--a--\n", "--b--\n", "--ab--\n", "--ax\n", "--\n", "\n", "\n", "\n", "A: 1\n",
        " folded\n", "some text\n", "From x\n", "Content-Type: multipart/mixed; boundary=a (b)\n\n",
    ];

    // Stored structures were made with MimeKit's reader. Their part numbers and sizes must fit what FETCH finds in the message today.
    [Theory]
    [InlineData("\r\n")]
    [InlineData("\n")]
    public void Parts_are_where_MimeKit_finds_them(string lineEnd)
    {
        var random = new Random(2046);
        for (var round = 0; round < 5_000; round++)
        {
            var text = ("A: 1\n" + Pieces[random.Next(4)] + string.Concat(random.GetItems(Pieces, random.Next(30)))).ReplaceLineEndings(lineEnd);

            // Close to the end of its buffer, MimeKit may count the line end before a boundary into a part that has only a header.
            var octets = Encoding.Latin1.GetBytes(text + new string('x', 200) + (round % 4 == 0 ? "" : lineEnd));
            var expected = new MimeKitParts(new MemoryStream(octets));
            expected.ReadMessage(CancellationToken.None);
            var found = MimeTreeReader.Read(new MemoryStream(octets), CancellationToken.None).Entities
                .Select(node => Describe(node.Type!.MediaSubtype, node.HeaderEnd, node.End, node.Kind == MimeNodeKind.Multipart ? 0 : node.Lines));
            var (theirs, ours) = (string.Join('|', expected.Found.Values), string.Join('|', found));

            Assert.True(theirs == ours, $"{theirs}\n{ours}\n{text}");
        }
    }

    [Fact]
    public void A_boundary_is_found_wherever_the_buffer_ends()
    {
        for (var length = 16_300; length < 16_400; length++)
        {
            var root = Read($"Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n{new string('-', length)}\r\n--b\r\n\r\ny\r\n--b--");

            Assert.Equal([(length, 1), (1, 1)], root.Children.Select(part => ((int)part.Size, part.Lines)));
        }
    }

    [Theory]
    [InlineData(MessageLimits.Parts - 1, false)]
    [InlineData(MessageLimits.Parts, true)]
    public void Parts_beyond_the_limit_are_left_out(int parts, bool isCut)
    {
        var root = Read("Subject: s\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n" + CostlyMessages.Repeat("--b\r\n\r\nx\r\n", parts));

        Assert.Equal((MessageLimits.Parts - 1, isCut, "s"), (root.Children.Count, root.IsCut, root.Field(HeaderId.Subject)!.Text));
    }

    [Fact]
    public void A_message_as_the_last_part_that_fits_has_no_parts()
    {
        var root = Read("Content-Type: multipart/mixed; boundary=b\r\n\r\n" + CostlyMessages.Repeat("--b\r\n\r\n", MessageLimits.Parts - 2)
            + "--b\r\nContent-Type: message/rfc822\r\n\r\nA: 1\r\n\r\nx\r\n--b--\r\n");

        Assert.Equal((MimeNodeKind.Leaf, true, 9), (root.Children[^1].Kind, root.Children[^1].IsCut, root.Children[^1].Size));
    }

    [Fact]
    public void An_error_of_the_stream_is_not_taken_for_a_broken_message()
    {
        using var content = new Damaged();

        Assert.Throws<EndOfStreamException>(() => MimeTreeReader.Read(content, CancellationToken.None));
        Assert.Throws<EndOfStreamException>(() => MimeTreeReader.ReadHeader(content, CancellationToken.None));
    }

    private static MimeNode Read(string text) => MimeTreeReader.Read(new MemoryStream(Encoding.Latin1.GetBytes(text)), CancellationToken.None);

    private static string Describe(string subtype, long headerEnd, long end, int lines) => end <= headerEnd ? subtype : $"{subtype} {headerEnd}-{end} {lines}";

    private sealed class Damaged() : MemoryStream(new byte[100])
    {
        public override int Read(Span<byte> buffer) => throw new EndOfStreamException();
    }

    private sealed class MimeKitParts(Stream content) : MimeReader(content, MimeFormat.Entity)
    {
        public SortedList<long, string> Found { get; } = [];

        protected override void OnMimePartEnd(
            ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
            CancellationToken cancellationToken) => Found[beginOffset] = Describe(contentType.MediaSubtype, headersEndOffset, endOffset, lines);

        protected override void OnMessagePartEnd(
            ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
            CancellationToken cancellationToken) => Found[beginOffset] = Describe(contentType.MediaSubtype, headersEndOffset, endOffset, lines);

        protected override void OnMultipartEnd(
            ContentType contentType, long beginOffset, int beginLineNumber, long headersEndOffset, long endOffset, int lines,
            CancellationToken cancellationToken) => Found[beginOffset] = Describe(contentType.MediaSubtype, headersEndOffset, endOffset, 0);
    }
}
