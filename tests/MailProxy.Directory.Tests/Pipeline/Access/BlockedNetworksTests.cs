using System.Net;
using System.Text;
using MailProxy.Directory.Pipeline.Access;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Access;

public sealed class BlockedNetworksTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly FakeTimeProvider _time = new();
    private readonly BlockedNetworks _blocked;

    public BlockedNetworksTests() => _blocked = new(Path, NullLogger.Instance, _time);

    private string Path => _folder.File("blocked-networks");

    public void Dispose()
    {
        _blocked.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void A_file_that_comes_changes_and_goes_is_followed()
    {
        Assert.Null(NextEntryOf("192.0.2.1"));
        File.WriteAllText(Path, "wrong\n192.0.2.0/24\n");
        Assert.Equal($"192.0.2.0/24 in line 2 of {Path}", NextEntryOf("192.0.2.1"));
        Assert.Contains("line 1 is skipped", _blocked.Notice, StringComparison.Ordinal);
        File.WriteAllText(Path, "198.51.100.1\n");
        Assert.Equal((null, null), (NextEntryOf("192.0.2.1"), _blocked.Notice));
        Assert.NotNull(NextEntryOf("198.51.100.1"));
        File.Delete(Path);
        Assert.Null(NextEntryOf("198.51.100.1"));
    }

    [Fact]
    public void A_line_that_is_still_being_written_blocks_no_other_address()
    {
        File.WriteAllText(Path, "192.0.2.1");
        Assert.Null(NextEntryOf("192.0.2.1"));
        File.AppendAllText(Path, "9");
        Assert.Null(NextEntryOf("192.0.2.1"));
        Assert.NotNull(NextEntryOf("192.0.2.19"));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_file_from_windows_reads_like_a_clean_one(string encoding)
    {
        File.WriteAllText(Path, "192.0.2.1\r\n192.0.2.2\r\n", Encoding.GetEncoding(encoding));

        Assert.NotNull(NextEntryOf("192.0.2.1"));
        Assert.Null(_blocked.Notice);
    }

    [Fact]
    public void A_file_that_cannot_be_read_leaves_the_list_as_it_is()
    {
        File.WriteAllText(Path, "192.0.2.1\n");
        Assert.NotNull(NextEntryOf("192.0.2.1"));
        File.Delete(Path);
        System.IO.Directory.CreateDirectory(Path);

        Assert.NotNull(NextEntryOf("192.0.2.1"));
        Assert.Contains("cannot be read", _blocked.Notice, StringComparison.Ordinal);
    }

    private string? NextEntryOf(string client)
    {
        _time.Advance(BlockedNetworks.Interval);
        return _blocked.EntryOf(IPAddress.Parse(client));
    }
}
