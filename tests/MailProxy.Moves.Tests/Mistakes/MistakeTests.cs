using System.Diagnostics;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>A careless operator on stores in memory. tests/chaos/mistakes runs the long form.</summary>
[Trait(Tier.Name, Tier.Walk)]
public sealed class MistakeTests(ITestOutputHelper output)
{
    private const string MostThreads = "DOTNET_ThreadPool_ForceMaxWorkerThreads";

    [Fact]
    public async Task No_command_destroys_the_last_copy_of_a_message()
    {
        if (Environment.GetEnvironmentVariable(MostThreads) != "1")
        {
            await RunAloneAsync();
            return;
        }

        ThreadPool.GetMaxThreads(out var threads, out _);
        Assert.Equal(1, threads);
        var trial = new Trial(site => new MemoryWorld(site), output.WriteLine) { Orders = 200, Steps = 12, Seed = 1, Shorten = 1 };

        Assert.True(await Task.Run(trial.RunAsync), "Repeat a failed order with: tests/chaos/mistakes --orders 1 --seed SEED");
    }

    // IdleClock needs the thread pool for itself.
    private async Task RunAloneAsync()
    {
        string[] arguments = [typeof(MistakeTests).Assembly.Location, "-class", typeof(MistakeTests).FullName!, "-showLiveOutput", "-noColor"];
        var start = new ProcessStartInfo(Programs.Find("dotnet")!, arguments);
        start.Environment[MostThreads] = "1";
        start.Environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "1";
        await using var process = new WatchedProcess(start);

        var exit = await process.ExitAsync(TimeSpan.FromMinutes(15));

        output.WriteLine(process.Output);
        Assert.Equal(0, exit);
        Assert.Contains("all commands", process.Output, StringComparison.Ordinal);
    }
}
