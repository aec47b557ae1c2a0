using System.Diagnostics;

namespace MailProxy.Dev;

/// <summary>Runs a store of the development cluster in a separate process, so that people can kill it and see what happens.</summary>
internal sealed class DevStoreProcess : IAsyncDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(50);

    // The delay before reporting that the store has ended. After Ctrl-C, the store may exit just before this process starts its own shutdown. The delay keeps
    // such a normal exit from being reported.
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(1);

    private readonly Process _process;
    private readonly CancellationTokenSource _stopping = new();

    private DevStoreProcess(string name, string configuration)
    {
        Name = name;
        var start = new ProcessStartInfo(Environment.ProcessPath!, ArgumentsFor(configuration)) { RedirectStandardInput = true };

        // This setting is meant for the proxy of the cluster. A store would refuse it.
        start.Environment.Remove(ConfigurationLoader.EnvironmentPrefix + nameof(ProxyConfig.Rehearsal));
        _process = Process.Start(start)!;
        _ = TellEndAsync(configuration);
    }

    public string Name { get; }

    public int Id => _process.Id;

    /// <summary>Writes the store's configuration file, and starts the store.</summary>
    public static DevStoreProcess Start(StoreConfig config, string file, string logLevel)
    {
        DevNodeFile.Write(file, config, logLevel);
        return new DevStoreProcess(config.Node.Name, file);
    }

    /// <summary>Returns when Consul lists the store.</summary>
    /// <exception cref="IOException">The store could not start. The reason is in the output, because the store has printed it.</exception>
    public async Task RegisteredAsync(ClusterAdmin consul, CancellationToken cancellationToken)
    {
        while (!(await consul.StoresAsync(cancellationToken)).Any(store => store.Id == Name))
        {
            if (_process.HasExited)
            {
                throw new IOException($"{Name} did not start. Its message is above.");
            }

            await Task.Delay(LookEvery, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();

        // The store stops when its standard input is closed. This also makes it stop if this process is killed.
        _process.StandardInput.Close();
        using var limit = new CancellationTokenSource(StopLimit);
        try
        {
            await _process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            _process.Kill();
        }

        _process.Dispose();
        _stopping.Dispose();
    }

    private static string[] ArgumentsFor(string configuration) =>
    [
        .. DevBanner.IsOwnProgram ? Array.Empty<string>() : [DevBanner.Library], "store", "--config", configuration, "--end-with-input",
    ];

    private async Task TellEndAsync(string configuration)
    {
        try
        {
            var stopping = _stopping.Token;
            await _process.WaitForExitAsync(stopping);
            await Task.Delay(TellAfter, stopping);
            Console.WriteLine($"\n{Name} has ended. To start it again:\n  {DevBanner.Program} store --config {configuration}\n");
        }
        catch (OperationCanceledException)
        {
            // The whole cluster is stopping, so there is nothing to report.
        }
    }
}
