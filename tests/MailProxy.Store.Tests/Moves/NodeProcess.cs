using System.Diagnostics;
using System.Globalization;
using MailProxy.MoveApi;
using MailProxy.Testing;

namespace MailProxy.Store.Tests.Moves;

/// <summary>A store in its own process, which the test kills and starts again, with the same folder and port.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private readonly string _id;
    private readonly HttpClient _http;
    private readonly int _port = HeldPort.Take();
    private WatchedProcess? _process;

    public NodeProcess(string id)
    {
        _id = id;

        // Used across restarts. Requests fail while the process is not running.
        _http = new HttpClient { BaseAddress = new Uri(Address) };
        Client = new StoreMoveClient(_http);
    }

    public string Data { get; } = Directory.CreateTempSubdirectory("mailproxy-store-").FullName;

    public StoreMoveClient Client { get; }

    public string Address => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{_port}/");

    public bool IsDead => _process!.HasExited;

    public async Task StartAsync()
    {
        var start = new ProcessStartInfo(
            Path.Combine(AppContext.BaseDirectory, "MailProxy.Store.KillTarget"))
        { RedirectStandardInput = true }.AsShortLived();
        foreach (var argument in new[] { "node", Data, _id, _port.ToString(CultureInfo.InvariantCulture) })
        {
            start.ArgumentList.Add(argument);
        }

        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _process = new WatchedProcess(start);
        await _process.SeeAsync($"port {_port}");
    }

    /// <summary>Sends SIGKILL.</summary>
    public Task KillAsync() => _process!.KillAsync();

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _http.Dispose();
        Directory.Delete(Data, recursive: true);
    }
}
