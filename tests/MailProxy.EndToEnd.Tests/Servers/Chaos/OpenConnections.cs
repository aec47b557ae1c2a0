using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Moves.Chaos;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Servers.Chaos;

/// <summary>Which processes had not closed their TCP connection at one moment.</summary>
internal sealed partial record OpenConnections(double At, IReadOnlySet<int> Connected)
{
    /// <summary>Looks once a second until it is stopped.</summary>
    public static async Task<IReadOnlyList<OpenConnections>> SampleAsync(CancellationToken stop)
    {
        var samples = new List<OpenConnections>();
        while (!stop.IsCancellationRequested)
        {
            await Pace.PauseAsync(1_000, CancellationToken.None);
            samples.Add(Look(ChaosClock.Now));
        }

        return samples;
    }

    /// <summary>The result is exact only for processes that have been stopped since <paramref name="at"/>.</summary>
    public static OpenConnections Look(double at)
    {
        string[] arguments = ["-Htnp", "state", "established", "state", "close-wait"];
        using var sockets = Process.Start(new ProcessStartInfo(Programs.Find("ss")!, arguments) { RedirectStandardOutput = true })!;
        var owners = Owner().Matches(sockets.StandardOutput.ReadToEnd());
        sockets.WaitForExit();
        Xunit.Assert.Equal(0, sockets.ExitCode);
        return new(at, owners.Select(owner => int.Parse(owner.Groups[1].ValueSpan, CultureInfo.InvariantCulture)).ToHashSet());
    }

    [GeneratedRegex(@"pid=(\d+),")]
    private static partial Regex Owner();
}
