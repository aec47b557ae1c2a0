using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using MailProxy.Protocols.Conversations;
using MailProxy.Protocols.Smtp;
using MailProxy.Testing.Fuzzing;
using Xunit;

namespace MailProxy.Protocols.Tests.Fuzz;

/// <summary>Feeds messages in random pieces, and checks the detected end and content. The expected results are computed from the whole text at once.</summary>
public sealed class SmtpDataFuzzTests
{
    private static readonly string[] Words =
        ["\r\n.\r\n", "\r\n..", "\n.\n", "\r.\r", "\n.\r\n", "\r\n.\n", ".\r\n", "..\r\n", "\r\r\n", "Subject: x\r\n", "."];

    private static readonly string[] Seeds =
        ["Subject: a\r\n\r\nbody\r\n.\r\n", ".\r\n", "a\r\n..b\r\n.\r\nMAIL FROM:<>\r\n", "no end", "a\n.\r\nb\r\n.\r\n", ""];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Submitted_content(bool isDotted) => new Fuzzer(
        ["a\r\nb\n..c\r\n.\r\nQUIT\r\n", "a\n.\n", "a\r.\r\r\n.\r\n", ".\r\n", ".a\rb\r\r\n"], ["\r\n", "\n", "\r", "\r\n.\r\n", "\n.\n", ".", "..", "a"]).Run(
            (octets, random) =>
        {
            var expected = LooseContentOracle.Read(Encoding.Latin1.GetString(octets), isDotted);
            var reader = new LooseContentReader(isDotted);
            var output = new ArrayBufferWriter<byte>();
            var (position, status) = (0, ReadStatus.NeedMore);
            while (position < octets.Length && status == ReadStatus.NeedMore)
            {
                var piece = RandomCuts.Sequence(octets[position..random.Next(position + 1, octets.Length + 1)], random);
                status = reader.TryRead(piece, output, out var consumed);
                position += (int)piece.Slice(0, consumed).Length;
            }

            if (!isDotted)
            {
                reader.End(output);
            }

            Assert.Equal(
                (expected.Content, expected.End, expected.HasMissedEnd),
                (Encoding.Latin1.GetString(output.WrittenSpan), status == ReadStatus.Done ? position : null, reader.HasMissedEnd));
            Assert.Equal(output.WrittenCount, reader.Length);
            return $"{status} {reader.HasMissedEnd} {Math.Min(output.WrittenCount / 8, 16)}";
        });

    [Fact]
    public void Dots_are_removed() => Run(static (octets, random) =>
    {
        var text = Latin(octets);
        var end = Regex.Match(text, @"(?:\A|\r\n)\.\r\n");
        var seen = end.Success ? text[..(end.Index + end.Length)] : text;
        var bare = Regex.Match(seen, @"(?<!\r)\n|\r(?!\n|\z)");
        var content = bare.Success ? seen[..bare.Index] : end.Success ? seen[..^3] : Regex.Replace(seen, @"\r\z", "");

        var reader = new DotReader();
        var given = new ArrayBufferWriter<byte>();
        var status = ReadStatus.NeedMore;
        var consumed = 0L;
        foreach (var piece in RandomCuts.Pieces(octets, random).TakeWhile(_ => status == ReadStatus.NeedMore))
        {
            var buffer = RandomCuts.Sequence(piece, random);
            status = reader.TryRead(buffer, given, out var position);
            consumed += buffer.Slice(0, position).Length;
        }

        Assert.Equal(end.Success ? ReadStatus.Done : ReadStatus.NeedMore, status);
        Assert.Equal(seen.Length, consumed);
        Assert.Equal(bare.Success, reader.HasBareLineEnd);
        Assert.Equal(Unstuffed(content), Latin(given.WrittenSpan));
        Assert.Equal(given.WrittenCount, reader.Length);
        return $"{status} {bare.Success} {given.WrittenCount}";
    });

    [Fact]
    public void Dots_are_added() => Run(static (octets, random) =>
    {
        var text = Latin(octets);
        var writer = new DotWriter();
        var written = new ArrayBufferWriter<byte>();
        foreach (var piece in RandomCuts.Pieces(octets, random))
        {
            writer.Write(piece, written);
        }

        writer.End(written);
        var whole = text.Length == 0 || text.EndsWith("\r\n", StringComparison.Ordinal) ? text : text + "\r\n";
        var sent = Latin(written.WrittenSpan);
        Assert.Equal(Regex.Replace(whole, @"(?<=\A|\n)\.", "..") + ".\r\n", sent);

        // Even a peer that accepts a bare LF as a line ending must not see the end of the message too early.
        Assert.Equal(sent.Length, Regex.Match(sent, @"(?:\A|\n)\.\r?\n").Index + Regex.Match(sent, @"(?:\A|\n)\.\r?\n").Length);
        return $"{written.WrittenCount}";
    });

    [Fact]
    public void Bare_line_ends_are_found() => Run(static (octets, random) =>
    {
        var scanner = new LineEndScanner();
        foreach (var piece in RandomCuts.Pieces(octets, random))
        {
            scanner.Scan(piece);
        }

        scanner.End();
        var expected = Regex.IsMatch(Latin(octets), @"(?<!\r)\n|\r(?!\n)");
        Assert.Equal(expected, scanner.HasBareLineEnd);
        return $"{expected} {octets.Length}";
    });

    [Fact]
    public void The_end_of_a_message_is_found() => Run(static (octets, random) =>
    {
        var text = Latin(octets);
        var expected = ("\r\n" + text).IndexOf("\r\n.\r\n", StringComparison.Ordinal) is var found and >= 0 ? found + 3 : -1;
        var state = MessageEnd.LineStart;
        var read = 0;
        var end = -1;
        foreach (var piece in RandomCuts.Pieces(octets, random).TakeWhile(_ => end < 0))
        {
            var upTo = MessageEnd.Read(piece, ref state);
            end = upTo > 0 ? read + upTo : -1;
            read += piece.Length;
        }

        Assert.Equal(expected, end);
        return $"{end}";
    });

    private static string Unstuffed(string content) => Regex.Replace(content, @"(?<=\A|\r\n)\.", "");

    private static string Latin(ReadOnlySpan<byte> octets) => Encoding.Latin1.GetString(octets);

    private static void Run(Func<byte[], Random, string> check) => new Fuzzer(Seeds, Words).Run(check);
}
