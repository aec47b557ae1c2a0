using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Exporters;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Perfolizer.Horology;

namespace MailProxy.Benchmarks;

/// <summary>
/// Settings for all benchmarks. A run takes a minute or two. It shows every allocation, and large changes in speed such as a factor of two. It cannot show
/// small changes in speed.
/// </summary>
internal sealed class BenchmarkConfig : ManualConfig
{
    private static readonly TimeInterval OneIteration = TimeInterval.FromMilliseconds(200);

    public BenchmarkConfig()
    {
        // Run in this process. For each job, the default toolchain would generate a project below bin/ and build it. Our lock files and TreatWarningsAsErrors
        // would apply to that project, and its restore would take minutes.
        AddJob(Job.Default
            .WithToolchain(InProcessEmitToolchain.Instance)
            .WithWarmupCount(3)
            .WithIterationCount(8)
            .WithIterationTime(OneIteration));
        AddDiagnoser(MemoryDiagnoser.Default);
        AddColumnProvider(DefaultColumnProviders.Instance);
        HideColumns(Column.Error, Column.Gen0, Column.Gen1, Column.Gen2);
        AddLogger(ConsoleLogger.Default);
        AddExporter(MarkdownExporter.GitHub);
        AddValidator([.. DefaultConfig.Instance.GetValidators()]);
    }
}
