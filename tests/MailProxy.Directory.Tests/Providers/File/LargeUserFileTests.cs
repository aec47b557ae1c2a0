using System.Text;
using MailProxy.Directory.Providers.File;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

/// <summary>Checks the memory use for a large users file. bench/large-users-file measures a whole node with 285,000 users.</summary>
[Collection(nameof(LargeUserFileCollection))]
public sealed class LargeUserFileTests
{
    private const int Users = 20_000;

    [Fact]
    public void A_large_file_takes_little_memory()
    {
        var file = Make();
        _ = UserFiles.Parse(UserFiles.Example);
        using var stream = new MemoryStream(file);
        var kept = GC.GetTotalMemory(forceFullCollection: true);
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var read = UserFile.Parse(stream, "");

        allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;
        kept = GC.GetTotalMemory(forceFullCollection: true) - kept;
        Assert.Equal(Users, read.Table!.UserCount);

        // A user with two aliases needs about 400 octets in the table.
        Assert.InRange(allocated / Users, 0, 4_000);
        Assert.InRange(kept / Users, 0, 500);
    }

    private static byte[] Make()
    {
        var text = new StringBuilder("{\"domains\": [\"example.org\"], \"users\": [\n");
        text.AppendJoin(
            ",\n", Enumerable.Range(0, Users)
                .Select(n => UserFiles.User($"user{n}@example.org", $", \"home\": \"store-{n % 7}\", \"aliases\": [\"alias{n}@example.org\"]")));
        text.Append("], \"aliases\": {\n").AppendJoin(",\n", Enumerable.Range(0, Users).Select(n => $"\"other{n}@example.org\": [\"user{n}@example.org\"]"));
        return Encoding.UTF8.GetBytes(text.Append("}}").ToString());
    }
}
