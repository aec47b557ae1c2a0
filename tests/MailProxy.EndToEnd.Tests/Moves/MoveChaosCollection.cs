using Xunit;

namespace MailProxy.EndToEnd.Tests.Moves;

/// <summary>The chaos tests use both processors, so no timing-sensitive test may run in parallel with them.</summary>
[CollectionDefinition(nameof(MoveChaosCollection), DisableParallelization = true)]
public sealed class MoveChaosCollection;
