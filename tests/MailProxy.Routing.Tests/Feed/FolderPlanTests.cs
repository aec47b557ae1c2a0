using System.Text;
using MailProxy.Routing.Consul.Feeds;
using Xunit;

namespace MailProxy.Routing.Tests.Feed;

public sealed class FolderPlanTests
{
    [Theory, InlineData(1, "ab"), InlineData(2, "abcdefghijklmnopqrstuvwxyz"), InlineData(3, "aaaaaaab./ %\tAüя😀")]
    public void Each_name_lies_in_one_part_or_gap_and_each_part_under_one_watch(int seed, string letters)
    {
        var random = new Random(seed);
        string[] runes = [.. letters.EnumerateRunes().Select(rune => rune.ToString())];
        string Draw() => string.Concat(random.GetItems(runes, random.Next(1, 12)));
        var plan = FolderPlan.Of([.. Enumerable.Range(0, 5_000).Select(_ => Draw())], 0, 50);
        HashSet<string> branches = [.. plan.Forks.SelectMany(plan.BranchesOf)];

        foreach (var name in Enumerable.Range(0, 2_000).Select(_ => Draw()))
        {
            var octets = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(name));
            var found = Enumerable.Range(1, octets.Length).Select(length => octets[..length]).Where(branches.Contains);
            Assert.Equal(plan.Forks.Contains(name) ? [] : [plan.BeginningOf(name)], found);
        }

        Assert.Subset(branches, plan.Parts.ToHashSet());
        Assert.All(plan.Parts, part => Assert.Single(plan.Watched, watched => part.StartsWith(watched, StringComparison.Ordinal)));
    }

    [Fact]
    public void Names_with_one_long_beginning_get_small_parts_and_few_watches()
    {
        string[] names = [.. Enumerable.Range(0, 100_000).Select(number => $"customer{number:0000000}@example.org")];

        var plan = FolderPlan.Of(names, 0, 4_000);

        Assert.Equal(1_000, names.CountBy(plan.BeginningOf).Max(part => part.Value));
        Assert.InRange(plan.Watched.Count, 10, 40);
    }
}
