using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>
/// The tests of commands and APIs share one cluster. The tests of one collection run one after the other. There are three collections, so that some tests can
/// run in parallel.
/// </summary>
[CollectionDefinition(nameof(DevClusterCollection))]
public sealed class DevClusterCollection : ICollectionFixture<DevClusterFixture>;

/// <summary>The tests with mail programs share one cluster.</summary>
[CollectionDefinition(nameof(ClientsCollection))]
public sealed class ClientsCollection : ICollectionFixture<DevClusterFixture>;

/// <summary>The tests that move single users share one cluster.</summary>
[CollectionDefinition(nameof(MovesCollection))]
public sealed class MovesCollection : ICollectionFixture<DevClusterFixture>;
