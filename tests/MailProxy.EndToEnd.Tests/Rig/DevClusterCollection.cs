using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>
/// The tests of commands and APIs share one cluster. This is one of three test collections. The collections can run in parallel, but the tests within a
/// collection run one after the other.
/// </summary>
[CollectionDefinition(nameof(DevClusterCollection))]
public sealed class DevClusterCollection : ICollectionFixture<DevClusterFixture>;

/// <summary>The tests with mail programs share one cluster.</summary>
[CollectionDefinition(nameof(ClientsCollection))]
public sealed class ClientsCollection : ICollectionFixture<DevClusterFixture>;

/// <summary>The tests that move single users share one cluster.</summary>
[CollectionDefinition(nameof(MovesCollection))]
public sealed class MovesCollection : ICollectionFixture<DevClusterFixture>;
