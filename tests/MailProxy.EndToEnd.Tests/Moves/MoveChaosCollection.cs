using Xunit;

namespace MailProxy.EndToEnd.Tests.Moves;

/// <summary>The chaos tests start many processes, so only one of these tests runs at a time.</summary>
[CollectionDefinition(nameof(MoveChaosCollection))]
public sealed class MoveChaosCollection;
