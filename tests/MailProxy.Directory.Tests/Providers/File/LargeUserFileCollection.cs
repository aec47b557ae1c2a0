using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

/// <summary>These tests run alone, because they measure the memory of the process.</summary>
[CollectionDefinition(nameof(LargeUserFileCollection), DisableParallelization = true)]
public sealed class LargeUserFileCollection;
