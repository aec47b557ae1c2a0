using MailProxy.Directory.Pipeline.Cache;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Pipeline.Cache;

public sealed class GroupVariantsTests
{
    [Theory]
    [InlineData("all@example.org", 0)]
    [InlineData("all+0@example.org", 1)]
    [InlineData("all+39@example.org", 1)]
    [InlineData("all+40@example.org", 0)]
    public async Task Subaddresses_of_a_group_have_no_more_members_in_the_cache_than_it_has_entries(string address, int lookups)
    {
        var provider = new ScriptedProvider { Members = 100 };
        await using var directory = new CachingDirectory("test", provider, new() { Entries = 1_000 }, new FakeTimeProvider());
        await directory.LookUpAsync("all@example.org", CancellationToken.None);
        for (var i = 0; i < 50; i++)
        {
            await directory.LookUpAsync($"all+{i}@example.org", CancellationToken.None);
        }

        await directory.LookUpAsync(address, CancellationToken.None);

        Assert.Equal(51 + lookups, provider.LookedUp);
    }
}
