using System.Globalization;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>One <c>mailproxy dev</c> process that many tests share. Each test takes its own users.</summary>
public sealed class DevClusterFixture : IAsyncLifetime, IMailCluster
{
    private const int UserCount = 240;

    private readonly ClusterBuilder _builder = new();
    private int _lastUser;

    internal MailProxyProcess Process { get; private set; } = null!;

    /// <summary>The value of <c>--port-base</c>.</summary>
    public int Base => Port(0);

    /// <summary>The value of <c>--data</c>.</summary>
    public string Data => _builder.File("data");

    /// <summary>The CA's certificate.</summary>
    public string Authority => Path.Combine(Data, "tls", "ca.pem");

    /// <summary>Returns the port that the cluster uses in place of a standard port.</summary>
    public int Port(int standard) => _builder.Port(standard);

    /// <summary>
    /// Removes a killed proxy from the list in Consul. Otherwise other tests would wait for
    /// the proxy, or be told that it does not answer.
    /// </summary>
    internal async Task ForgetProxyAsync(string name)
    {
        using var http = new HttpClient();
        using var gone = await http.DeleteAsync(new Uri($"http://127.0.0.1:{Port(7500)}/v1/kv/mailproxy/proxies/{name}"));
        using var forgotten = await http.DeleteAsync(new Uri($"http://127.0.0.1:{Port(7500)}/v1/kv/mailproxy/proxies/.known/{name}"));
    }

    /// <summary>The result of <see cref="Port"/> as text.</summary>
    public string PortText(int standard) => _builder.PortText(standard);

    /// <summary>Returns a user for one test. The password is <c>secret</c>. Users with odd numbers are on store-1, and the others on store-2.</summary>
    public string TakeUser(string store = "store-1")
    {
        lock (_builder)
        {
            do
            {
                _lastUser++;
            }
            while (HomeOf(_lastUser) != store);
            return _lastUser <= UserCount ? NameOf(_lastUser) : throw new InvalidOperationException("Too few users: raise UserCount.");
        }
    }

    public async ValueTask InitializeAsync()
    {
        var users = Enumerable.Range(1, UserCount).Select(number => ClusterBuilder.User(NameOf(number), HomeOf(number)));
        _builder.WriteUsers(users, "data/users.json");
        Process = _builder.StartDev("data", "--log", "debug");
        await Process.SeeAsync("A mail cluster is running");
    }

    public ValueTask DisposeAsync() => _builder.DisposeAsync();

    private static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"user{number}@example.org");

    private static string HomeOf(int number) => number % 2 == 1 ? "store-1" : "store-2";
}
