using System.Formats.Tar;
using System.Text;
using MailProxy.MoveApi;
using MailProxy.Store.Engine.Transfer;
using Xunit;

namespace MailProxy.Store.Tests.Care;

/// <summary>Backups whose checksums are right, but whose content no store has written. The descriptions have ' for ".</summary>
public sealed class MalformedBackupTests
{
    private const string End = "{'item':'end','counts':{}}";

    [Theory]
    [InlineData("{'item':'subscriptions','user':'a@b'}")]
    [InlineData("{'item':'subscriptions','names':[]}")]
    [InlineData("{'item':'subscriptions','user':'a@b','names':[null]}")]
    [InlineData("{'item':'scripts','scripts':{'texts':{},'active':''}}")]
    [InlineData("{'item':'scripts','user':'a@b'}")]
    [InlineData("{'item':'flags','messages':[]}")]
    [InlineData("{'item':'flags','user':'a@b'}")]
    [InlineData("{'item':'flags','user':'a@b','messages':[null]}")]
    [InlineData("{'item':'flags','user':'a@b','messages':[{'uid':1}]}")]
    [InlineData("{'item':'message','uid':1,'keywords':[null]}")]
    [InlineData("{'item':'message','uid':1,'keywords':[],'flags':64}")]
    [InlineData("{'item':'mailbox','user':'a@b','name':'a','specialUse':99}")]
    [InlineData("{'item':'archived','user':'a@b','id':'1','place':'','time':'9999-12-31T23:59:59.9999999Z'}")]
    [InlineData("{'item':'archived'}")]
    [InlineData("{'item':'damaged'}")]
    [InlineData("{'item':'set-aside'}")]
    [InlineData("{'item':'problem'}")]
    [InlineData("{'item':'progress'}")]
    [InlineData("{'item':'end'}")]
    public async Task An_item_with_a_missing_or_impossible_value_is_reported_and_passed_over(string description)
    {
        var items = await MailTar.ReadAsync(new MemoryStream(TarOf(description, End)), null, 1_000, default).ToListAsync();

        Assert.Equal("note in the backup: Its description is damaged.", Assert.IsType<ProblemItem>(Assert.Single(items)).Text);
    }

    // The first header gives the size of the description, and the second that of the content.
    [Theory]
    [InlineData(0)]
    [InlineData(1_024)]
    public void A_size_takes_no_memory_before_the_octets_have_come(int header)
    {
        var tar = TarOf("{'item':'message','uid':1,'keywords':[]}");
        "07777777777"u8.CopyTo(tar.AsSpan(header + 124));
        tar.AsSpan(header + 148, 8).Fill((byte)' ');
        Encoding.ASCII.GetBytes(Convert.ToString(tar.Skip(header).Take(512).Sum(octet => octet), 8).PadLeft(6, '0') + '\0', tar.AsSpan(header + 148));
        var before = GC.GetAllocatedBytesForCurrentThread();

        // A MemoryStream never waits, so all of this runs on one thread.
        var reading = MailTar.ReadAsync(new MemoryStream(tar), null, Array.MaxLength, default).ToListAsync().AsTask();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
        Assert.Contains("ends too early", Assert.IsType<IOException>(reading.Exception?.InnerException).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_that_is_read_in_several_steps_is_unchanged()
    {
        var content = new byte[5_000_000];
        new Random(1).NextBytes(content);
        using var tar = new MemoryStream();
        MailItem[] written = [new ArchivedItem("1", DateTimeOffset.UnixEpoch, content.Length, "") { Content = new MemoryStream(content) }];
        await MailTar.WriteAsync(written.ToAsyncEnumerable(), tar, new(), default);
        tar.Position = 0;

        var read = Assert.Single(await MailTar.ReadAsync(tar, null, Array.MaxLength, default).ToListAsync());

        Assert.True(content.AsSpan().SequenceEqual(Assert.IsType<MemoryStream>(read.Content).ToArray()));
    }

    private static byte[] TarOf(params string[] descriptions)
    {
        using var file = new MemoryStream();
        using var tar = new TarWriter(file);
        foreach (var description in descriptions)
        {
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "note", [KeyValuePair.Create("comment", description.Replace('\'', '"'))]));
        }

        return file.ToArray();
    }
}
