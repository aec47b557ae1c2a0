using System.Text;
using MailProxy.MoveApi;
using MailProxy.Moves.ForeignStores.Clients;
using Xunit;

namespace MailProxy.EndToEnd.Tests.OtherStores;

public sealed class MaildirSizesTests
{
    [Theory]
    [InlineData("1.M1P1.host,S=90,W=100", 90)]
    [InlineData("1.M1P1.host,W=100,S=90", 90)]
    [InlineData("1.M1P1.host,S=90,W=99", 0)]
    [InlineData("1.M1P1.host,S=90", 0)]
    [InlineData("1.M1P1.host,W=100", 0)]
    [InlineData("1.M1P1.host,S=99999999999,W=100", 0)]
    [InlineData(null, 0)]
    public void The_size_of_the_file_counts_only_if_the_store_has_believed_the_name(string? name, uint expected) =>
        Assert.Equal(expected, MaildirSizes.FileSizeOf(name, size: 100));

    [Fact]
    public async Task No_whole_message_counts_as_cut_off_and_each_cut_does()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var lines = Enumerable.Range(0, random.Next(1, 30)).Select(_ => new string('x', random.Next(2, 9))).ToList();
            var file = string.Join('\n', lines) + (random.Next(2) == 0 ? "\n" : "");
            var sent = file.Replace("\n", "\r\n", StringComparison.Ordinal);
            var part = sent[..random.Next(1, sent.TrimEnd().Length)];

            Assert.False(await IsCutOffAsync(file, sent));
            Assert.False(await IsCutOffAsync(sent, sent));
            Assert.False(await IsCutOffAsync("", part));

            // If W= equals S=, Dovecot hands out the file as it is.
            Assert.True(part.Length == file.Length || await IsCutOffAsync(file, part), $"round {round}");
        }
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_file_with_both_kinds_of_line_ends_is_whole_only_if_its_lines_can_be_counted(bool canCount, bool expected) =>
        Assert.Equal(expected, await IsCutOffAsync("a\nb\r\nc\n", "a\r\nb\r\nc\r\n", canCount));

    private static async Task<bool> IsCutOffAsync(string file, string sent, bool canCount = true)
    {
        using var digest = new MailDigest();
        await using var read = new DigestStream(digest, Stream.Null);
        foreach (var piece in Encoding.ASCII.GetBytes(sent).Chunk(7))
        {
            await read.WriteAsync(piece, TestContext.Current.CancellationToken);
        }

        return await MaildirSizes.IsCutOffAsync((uint)file.Length, read, () => Task.FromResult<long?>(canCount ? MaildirSizes.LinesOf(file) : null));
    }
}
