using MailProxy.Store.Tests;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(SlowestFirst))]

namespace MailProxy.Store.Tests;

/// <summary>Starts the slow tests first. If one of them began last, a processor would be idle until it ends.</summary>
public sealed class SlowestFirst : ITestCollectionOrderer
{
    // Parts of the names of test classes.
    private static readonly string[] Slow = ["KillTests", ".PairTests", ".LaboratoryTests"];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => !Slow.Any(part => collection.TestCollectionDisplayName.Contains(part, StringComparison.Ordinal)))];
}
