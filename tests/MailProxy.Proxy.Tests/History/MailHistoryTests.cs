using System.Buffers;
using System.Text;
using MailProxy.Proxy.History;
using MailProxy.Proxy.Relay;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Proxy.Tests.History;

public sealed class MailHistoryTests
{
    private static readonly string[] Pieces = ["\t", "\n", "\r\n", "\0", "a", "B", "\u00fc", "@", "<", ">", " ", "\u001b[2J", "1700000000000\t0\t", new('x', 390)];

    [Fact]
    public void Whatever_senders_write_a_record_is_one_line_and_is_read_back()
    {
        var random = new Random(1);
        string Text() => string.Concat(random.GetItems(Pieces, random.Next(6)));
        for (var round = 0; round < 2_000; round++)
        {
            var output = new ArrayBufferWriter<byte>();
            var record = Record(round) with { Recipient = Text(), Sender = Text(), MessageId = Text(), Detail = Text() };
            HistoryLine.Write(output, record);
            Assert.Equal(output.WrittenCount - 1, output.WrittenSpan.IndexOf((byte)'\n'));
            var read = HistoryLine.Read(output.WrittenSpan[..^1])!;
            Assert.Equal(record, read with { Recipient = record.Recipient, Sender = record.Sender, MessageId = record.MessageId, Detail = record.Detail });
            Assert.Equal(HistoryLine.FieldOf(record.MessageId), read.MessageId);
            var damaged = output.WrittenSpan[..random.Next(output.WrittenCount)].ToArray();
            random.NextBytes(damaged.AsSpan(0, Math.Min(damaged.Length, random.Next(3))));
            Assert.Null(Xunit.Record.Exception(() => HistoryLine.Read(damaged)));
        }
    }

    [Fact]
    public void The_history_keeps_its_size_and_the_newest_records_and_survives_half_a_line()
    {
        using var folder = new TempDirectory();
        var options = new HistoryOptions { Folder = folder.Path, MaxOctets = 16_000_000 };
        File.WriteAllText(folder.File("notes.tsv"), "not ours");
        long Size() => new DirectoryInfo(folder.Path).GetFiles("mail-*").Sum(file => file.Length);
        const int Count = 40_000;
        var files = new HistoryFiles(options, "proxy/1");
        foreach (var some in Enumerable.Range(0, Count).Chunk(100))
        {
            var lines = new ArrayBufferWriter<byte>();
            Array.ForEach(some, number => HistoryLine.Write(lines, Record(number) with { Detail = new('d', 400) }));
            files.Append(lines.WrittenSpan);
            Assert.InRange(Size(), 1, options.MaxOctets);
        }

        files.Append("1700000000000\t0\tuser7@exa"u8);
        using var history = new MailHistory(options, "proxy/1", TimeProvider.System);
        history.Add(Record(Count + 7));
        history.Flush();
        var found = history.Search(new("user7@example.org", null, null, null, null, 1_000));
        Assert.Equal([$"{Count + 7}@example.net", $"{Count - 993}@example.net"], found.Records.Take(2).Select(record => record.MessageId));
        Assert.InRange(found.KnownSince!.Value, Record(1).Time, found.Records[^1].Time);
        Assert.Empty(history.Search(new(null, null, "7@example.net", null, null, 1)).Records);
        Assert.True(history.Search(new("@example.org", null, null, null, null, 5)) is { HasMore: true, Records.Count: 5 });
        Assert.True(Size() > options.MaxOctets * 0.8 && File.Exists(folder.File("notes.tsv")));
    }

    [Theory]
    [InlineData("me", true)]
    [InlineData("example.net", true)]
    [InlineData("@Example.net", true)]
    [InlineData("\"Me, <myself>\" <ME@example.net> ", true)]
    [InlineData("ample.net", false)]
    [InlineData("me@example.org", false)]
    public void A_sender_is_found_as_people_write_it(string from, bool isFound)
    {
        using var folder = new TempDirectory();
        using var history = new MailHistory(new HistoryOptions { Folder = folder.Path }, "proxy-1", TimeProvider.System);
        history.Add(Record(1));
        history.Flush();

        Assert.Equal(isFound, history.Search(new(null, from, null, null, null, 1)).Records.Count == 1);
    }

    [Theory]
    [InlineData("Message-ID: <a@b>\r\n\r\n", "a@b")]
    [InlineData("X: y\r\n Message-ID: <no@b>\r\nmessage-id:\r\n\t<a@b> (c)\r\nMessage-ID: <second@b>\r\n\r\n", "a@b")]
    [InlineData("Resent-Message-ID: <no@b>\nMESSAGE-ID: a@b \n\n", "a@b")]
    [InlineData("Subject: x\r\n\r\nMessage-ID: <body@b>\r\n", "")]
    [InlineData("Message-ID : <a@b>\r\n", "a@b")]
    [InlineData("Message-ID: <a\r@b>\r\n", "a@b")]
    public void The_message_id_is_found_however_the_message_is_cut(string message, string id)
    {
        var (random, octets) = (new Random(1), Encoding.ASCII.GetBytes(message));
        for (var round = 0; round < 200; round++)
        {
            var reader = new MessageIdReader();
            for (int at = 0, length; at < octets.Length; at += length)
            {
                reader.Read(octets.AsSpan(at, length = random.Next(1, Math.Min(round + 1, octets.Length - at) + 1)));
            }

            Assert.Equal(id, reader.Id);
        }
    }

    private static MailRecord Record(int number) => new(
        DateTimeOffset.UnixEpoch.AddYears(57).AddSeconds(number), MailFate.Delivered, $"user{number % 1_000}@example.org", "", "me@example.net", "",
        $"{number}@example.net", "s.1", "mx", "192.0.2.1", "250 OK", "store-1", "");
}
