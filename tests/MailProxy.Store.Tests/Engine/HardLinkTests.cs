using System.Runtime.InteropServices;
using MailProxy.Store.Engine;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class HardLinkTests() : EngineTests(EngineKind.Hashed)
{
    [Fact]
    public async Task Content_is_written_once_and_linked_for_each_recipient()
    {
        await using var store = await TestStore.OpenAsync();
        string content = new('x', 100_000);
        await store.DeliverAsync(content, Alice, Bob, Carol, Alice);

        Assert.Equal((content.Length, 1), (store.Engine.Counters.OctetsWritten, store.Engine.Counters.FileSyncs));
        Assert.Equal(3, store.MessageFiles().Length);
        Assert.Empty(store.DraftFiles());
        Assert.All(store.MessageFiles(), file => Assert.Equal(3ul, LinkCount.Of(file)));
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Single(inbox.Snapshot.Messages);
    }

    [Fact]
    public async Task A_small_message_is_written_directly_to_its_final_place()
    {
        await using var store = await TestStore.OpenAsync();
        await store.DeliverAsync("one", Alice);
        await store.DeliverAsync("two", Alice, Bob);
        Assert.Equal([1ul, 2ul, 2ul], store.MessageFiles().Order(StringComparer.Ordinal).Select(LinkCount.Of));
        Assert.Equal(6, store.Engine.Counters.OctetsWritten);
        Assert.Equal(3, store.Engine.Counters.Links);
        await store.ReopenAsync();
        await using var inbox = await store.MailboxAsync(Alice);
        Assert.Equal("one", await ContentAsync(inbox, 1));
        Assert.Equal("two", await ContentAsync(inbox, 2));
    }

    private static class LinkCount
    {
        public static ulong Of(string path)
        {
            // On Linux, struct stat begins with st_dev and st_ino, 8 octets each. st_nlink has 8 octets at offset 16 on x64, and 4 octets at offset 20 on
            // arm64.
            var stat = new byte[256];
            Assert.Equal(0, LStat(System.Text.Encoding.UTF8.GetBytes(path + '\0'), stat));
            return RuntimeInformation.ProcessArchitecture == Architecture.X64 ? BitConverter.ToUInt64(stat, 16) : BitConverter.ToUInt32(stat, 20);
        }

        [DllImport("libc", EntryPoint = "lstat")]
        private static extern int LStat(byte[] path, byte[] stat);
    }
}
