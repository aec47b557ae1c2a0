using MailProxy.Store.Engine.Copies;
using Xunit;
using static MailProxy.Store.Tests.Engine.TestStore;

namespace MailProxy.Store.Tests.Engine;

public sealed class CopySourceTests
{
    // A link is a reference to message content. The standby keeps asking for the content of each link that it lacks. Instead of the content, the answer may
    // name another link with equal content. If link A named B and B named A, the standby would never get the content.
    [Fact]
    public async Task Links_whose_shared_content_the_copy_has_lost_get_it_again()
    {
        await using var store = await OpenAsync();
        using var content = new MemoryStream("the same"u8.ToArray());
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var source = new CopySource(store.Engine.Parts);
            var missing = Enumerable.Range(1, random.Next(2, 8)).Select(link => (ulong)link).OrderBy(_ => random.Next()).ToList();
            Assert.Null(source.FindEqual(missing[0], content));
            missing.RemoveAt(0);

            HashSet<ulong> has = [];
            for (var rounds = missing.Count + 1; rounds > 0; rounds--)
            {
                missing.RemoveAll(link => (source.FindEqual(link, content) is not { } equal || has.Contains(equal)) && has.Add(link));
            }

            Assert.True(missing.Count == 0, $"Seed {seed}: the copy never gets {string.Join(", ", missing)}.");
        }
    }
}
