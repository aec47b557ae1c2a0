using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>The moment at which a server's processes were stopped.</summary>
/// <param name="Connected">The processes that had not closed their TCP connection.</param>
internal sealed partial record ServerFreeze(double At, IReadOnlySet<int> Connected)
{
    /// <summary>Call this while the processes are stopped.</summary>
    public static ServerFreeze Look(double at)
    {
        string[] arguments = ["-Htnp", "state", "established", "state", "close-wait"];
        using var sockets = Process.Start(new ProcessStartInfo(Testing.Programs.Find("ss")!, arguments) { RedirectStandardOutput = true })!;
        var owners = Owner().Matches(sockets.StandardOutput.ReadToEnd());
        sockets.WaitForExit();
        Xunit.Assert.Equal(0, sockets.ExitCode);
        return new(at, owners.Select(owner => int.Parse(owner.Groups[1].ValueSpan, CultureInfo.InvariantCulture)).ToHashSet());
    }

    [GeneratedRegex(@"pid=(\d+),")]
    private static partial Regex Owner();
}
