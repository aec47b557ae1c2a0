using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;

namespace MailProxy.EndToEnd.Tests.Shipped;

/// <summary>A dev cluster on free ports, and a shell that takes the commands which the manual has for the default ports.</summary>
internal sealed partial class DevClusterShell : IAsyncDisposable
{
    private const int DefaultPortBase = 1000;

    private readonly ClusterBuilder _builder = new();
    private readonly MailProxyProcess _cluster;

    public DevClusterShell() => _cluster = _builder.StartDev("mailproxy-dev");

    public Task SeeAsync(string text) => _cluster.SeeAsync(text);

    /// <summary>Returns the output. Any command that fails fails the test.</summary>
    public async Task<string> RunAsync(string commands)
    {
        var shifted = Port().Replace(commands, port => _builder.PortText(int.Parse(port.Value, CultureInfo.InvariantCulture) - DefaultPortBase));
        var script = shifted.Replace("dotnet run -c Release --no-build --project src/MailProxy --", "\"$@\"", StringComparison.Ordinal);

        // MAILPROXY_CONFIG would lead the commands to another cluster.
        var result = await ForeignProgram.RunAsync(
            "sh", ["-ec", $"unset MAILPROXY_CONFIG; cd \"$0\"\n{script}", _builder.File("."), .. MailProxyProcess.Command]);
        return result.Expect(0).Output;
    }

    public ValueTask DisposeAsync() => _builder.DisposeAsync();

    [GeneratedRegex(@"(?<=(127\.0\.0\.1|localhost):)\d+")]
    private static partial Regex Port();
}
