using System.Diagnostics;
using System.Globalization;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.Directory.Tests.Redis;

/// <summary>A real redis-server without persistence. Its port stays the same across restarts.</summary>
internal sealed class RedisServer : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly string _program;
    private readonly string[] _more;
    private WatchedProcess? _process;

    private RedisServer(string program, string[] more)
    {
        (_program, _more) = (program, more);
        System.IO.File.WriteAllText(KeyFile, new string('k', 40) + "\n");
    }

    public int Port { get; } = HeldPort.Take();

    public string KeyFile => _folder.File("shared.key");

    /// <summary>True if the server is running and needs no password.</summary>
    public bool ServesAnybody => _process is not null && _more.Length == 0;

    /// <summary>Returns the path of a file in the same folder as the key file.</summary>
    public string File(string name) => _folder.File(name);

    /// <summary>Skips the test if redis-server is not installed.</summary>
    public static async Task<RedisServer> StartNewAsync(params string[] more)
    {
        var program = Programs.Find("redis-server");
        Assert.SkipWhen(program is null, "redis-server is not installed");
        var server = new RedisServer(program, more);
        await server.StartAsync();
        return server;
    }

    /// <summary>Starts the server, and waits until it accepts connections.</summary>
    public async Task StartAsync()
    {
        string[] command =
        [
            .. Programs.OwnSession, _program, "--port", Port.ToString(CultureInfo.InvariantCulture), "--bind", "127.0.0.1",
            "--save", "", "--appendonly", "no", "--dir", _folder.File(""), .. _more,
        ];
        _process = new WatchedProcess(new ProcessStartInfo(command[0], command[1..]));
        await _process.ListensAsync(Port);
    }

    /// <summary>Kills the server to simulate a crash.</summary>
    public async Task KillAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
        }
    }

    /// <summary>Suspends the server with SIGSTOP. Connections stay open.</summary>
    public void Freeze() => Signals.Freeze(_process!.Id);

    public void Thaw() => Signals.Send(_process!.Id, Signals.Continue);

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
    }
}
