using MailProxy.Proxy.Attempts;
using Xunit;

namespace MailProxy.Proxy.Tests.Attempts;

public sealed class StableHashTests
{
    [Fact]
    public void Two_names_have_one_hash_only_if_they_differ_in_nothing_but_case()
    {
        const string Letters = "aAzZ@`[{_\u007fäÄ";
        var random = new Random(1);
        var names = Enumerable.Range(0, 50_000).Select(_ => new string(random.GetItems<char>(Letters, random.Next(0, 11)))).ToList();

        var byName = names.GroupBy(name => name.ToLowerInvariant(), name => StableHash.Of(name, seed: 7))
            .Select(same => Assert.Single(same.Distinct())).ToList();

        Assert.Distinct(byName);
    }
}
