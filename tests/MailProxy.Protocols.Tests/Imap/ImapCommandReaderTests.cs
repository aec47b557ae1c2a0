using System.Buffers;
using MailProxy.Protocols.Imap;
using MailProxy.Protocols.Tests.Lines;
using Xunit;

namespace MailProxy.Protocols.Tests.Imap;

public sealed class ImapCommandReaderTests
{
    private static readonly ImapReadLimits Limits = new(Line: 40, Literal: 20, Total: 80, Literals: 3);

    [Theory]
    [InlineData("a NOOP\r\n", "a NOOP", "")]
    [InlineData("a NOOP\r\nb NOOP\r\n", "a NOOP", "b NOOP\r\n")]
    [InlineData("a LOGIN {3}\r\nbob {2+}\r\npw\r\nb", "a LOGIN {3}\r\nbob {2+}\r\npw", "b")]
    [InlineData("a X {0}\r\n\r\n", "a X {0}\r\n", "")]
    [InlineData("a X {7}\r\n\r\n{9}\r\n\r\n", "a X {7}\r\n\r\n{9}\r\n", "")]
    [InlineData("a X foo}\r\n", "a X foo}", "")]
    [InlineData("a X \"{ 5}\"\r\n", "a X \"{ 5}\"", "")]
    [InlineData("\r\n", "", "")]
    public void The_end_of_a_command_is_found(string input, string command, string rest)
    {
        foreach (var buffer in Cuts.Of(input))
        {
            Assert.Equal(ImapReadStatus.Done, ImapCommandReader.TryRead(buffer, Limits, out var frame));
            Assert.Equal(command, Cuts.Text(frame.Bytes));
            Assert.Equal(rest, Cuts.Text(buffer.Slice(frame.End)));
            Assert.Equal(-1, frame.PendingLiteral);
        }
    }

    [Theory]
    [InlineData("a NOOP\n", "")]
    [InlineData("a NOOP\nb NOOP\r\n", "b NOOP\r\n")]
    [InlineData("a NO\rOP\r\nb", "b")]
    [InlineData("a NO\0OP\r\nb", "b")]
    [InlineData("a X {x}\r\nb", "b")]
    [InlineData("a X {}\r\nb", "b")]
    [InlineData("a X {+}\r\nb", "b")]
    [InlineData("a X {-1}\r\nb", "b")]
    [InlineData("a X {5-}\r\nb", "b")]
    [InlineData("a X {99999999999999999999}\r\nb", "b")]
    [InlineData("a X {1}\r\nzy\n", "")]
    public void An_invalid_line_is_malformed_and_reading_continues_after_it(string input, string rest)
    {
        foreach (var buffer in Cuts.Of(input))
        {
            Assert.Equal(ImapReadStatus.Malformed, ImapCommandReader.TryRead(buffer, Limits, out var frame));
            Assert.Equal(rest, Cuts.Text(buffer.Slice(frame.End)));
        }
    }

    [Theory]
    [InlineData("a LOGIN {3}\r\nbob {2+}\r\npw\r\n")]
    [InlineData("a X {0}\r\n {0+}\r\n\r\n")]
    public void An_incomplete_command_needs_more(string input)
    {
        var octets = Cuts.Octets(input);
        for (var length = 0; length < octets.Length; length++)
        {
            var status = ImapCommandReader.TryRead(new ReadOnlySequence<byte>(octets, 0, length), Limits, out _);
            Assert.True(status is ImapReadStatus.NeedMore or ImapReadStatus.NeedLiteral, $"{length}: {status}");
        }
    }

    [Theory]
    [InlineData("a LOGIN {3}\r\n", 1, 3, true)]
    [InlineData("a LOGIN {3}\r\nbo", 1, 3, true)]
    [InlineData("a LOGIN {3+}\r\n", 1, 3, false)]
    [InlineData("a LOGIN {3}\r\nbob {2}\r\n", 2, 2, true)]
    [InlineData("a X {0}\r\n", 1, 0, true)]
    [InlineData("a X {20}\r\n", 1, 20, true)]
    public void A_pending_literal_is_reported(string input, int count, long size, bool synchronizing)
    {
        foreach (var buffer in Cuts.Of(input))
        {
            Assert.Equal(ImapReadStatus.NeedLiteral, ImapCommandReader.TryRead(buffer, Limits, out var frame));
            Assert.Equal((count, size, synchronizing), (frame.LiteralCount, frame.PendingLiteral, frame.PendingIsSynchronizing));
            Assert.EndsWith("}\r\n", Cuts.Text(frame.Bytes), StringComparison.Ordinal);
            Assert.Equal(frame.Bytes.Length, buffer.Slice(0, frame.End).Length);
        }
    }

    [Theory]
    [InlineData(37, ImapReadStatus.Done)]
    [InlineData(38, ImapReadStatus.Done)]
    [InlineData(39, ImapReadStatus.TooLong)]
    public void The_line_limit_includes_the_line_end(int length, ImapReadStatus expected) =>
        AssertStatus(expected, new string('x', length) + "\r\n");

    [Fact]
    public void An_unfinished_line_is_too_long_at_the_limit()
    {
        AssertStatus(ImapReadStatus.NeedMore, new string('x', 39));
        AssertStatus(ImapReadStatus.TooLong, new string('x', 40));
        AssertStatus(ImapReadStatus.TooLong, "a {1}\r\nz" + new string('x', 40));
    }

    [Theory]
    [InlineData(19, ImapReadStatus.NeedLiteral)]
    [InlineData(20, ImapReadStatus.NeedLiteral)]
    [InlineData(21, ImapReadStatus.TooLong)]
    public void Literals_have_a_limit(int size, ImapReadStatus expected)
    {
        AssertStatus(expected, $"a X {{{size}}}\r\n");
        _ = ImapCommandReader.TryRead(new(Cuts.Octets($"a X {{{size}+}}\r\nabc")), Limits, out var frame);
        Assert.Equal(size, frame.PendingLiteral);
        Assert.Equal($"a X {{{size}+}}\r\n", Cuts.Text(frame.Bytes));
    }

    [Theory]
    [InlineData(22, ImapReadStatus.Done)]
    [InlineData(23, ImapReadStatus.Done)]
    [InlineData(24, ImapReadStatus.TooLong)]
    public void Commands_have_a_total_limit(int last, ImapReadStatus expected)
    {
        // The command's parts, in octets: a line (8), a literal (20), a line (7), a literal (20), and the final line (last + 2). The limit for the total is 80.
        var input = "a {20}\r\n" + new string('y', 20) + "{20+}\r\n" + new string('y', 20) + new string('x', last) + "\r\n";
        Assert.Equal(80 + last - 23, input.Length);
        AssertStatus(expected, input);
    }

    [Fact]
    public void The_number_of_literals_has_a_limit()
    {
        AssertStatus(ImapReadStatus.Done, "a {1}\r\nz{1}\r\nz{1}\r\nz\r\n");
        AssertStatus(ImapReadStatus.TooLong, "a {1}\r\nz{1}\r\nz{1}\r\nz{1}\r\n");
    }

    [Fact]
    public void A_buffer_of_empty_segments_needs_more() =>
        Assert.Equal(ImapReadStatus.NeedMore, ImapCommandReader.TryRead(Cuts.Join([[], [], []]), Limits, out _));

    private static void AssertStatus(ImapReadStatus expected, string input)
    {
        foreach (var buffer in Cuts.Of(input))
        {
            Assert.Equal(expected, ImapCommandReader.TryRead(buffer, Limits, out _));
        }
    }
}
