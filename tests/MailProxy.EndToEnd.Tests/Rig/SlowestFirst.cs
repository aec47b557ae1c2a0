using MailProxy.EndToEnd.Tests.Rig;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(SlowestFirst))]

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Starts the slow groups of tests first. If one of them began last, the processors would be idle until it ends.</summary>
public sealed class SlowestFirst : ITestCollectionOrderer
{
    // Parts of the names of collections and test classes.
    private static readonly string[] Slow =
    [
        ".ExistingSitesTests",
        "MoveChaosCollection", nameof(DevClusterCollection), nameof(ClientsCollection), nameof(MovesCollection), ".RollingUpgradeTests", ".Tests.Dovecot.",
        ".Tests.Installed.", ".Tests.OtherStores.", ".Tests.Many.", ".Tests.Package.",
        ".EverySettingTests", ".Tests.Operations.",
    ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => RankOf(collection.TestCollectionDisplayName))];

    private static int RankOf(string name) => Slow.TakeWhile(part => !name.Contains(part, StringComparison.Ordinal)).Count();
}
