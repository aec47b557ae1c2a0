using System.Diagnostics;
using MailProxy.EndToEnd.Tests.Operations;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Runs the real executable as a separate process.</summary>
internal sealed class MailProxyProcess : WatchedProcess
{
    private MailProxyProcess(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>The folder that deploy/program/build has created, if TESTED_PROGRAM names one. Otherwise null.</summary>
    public static string? Packed { get; } = Environment.GetEnvironmentVariable("TESTED_PROGRAM") is { Length: > 0 } folder ? folder : null;

    /// <summary>The command that starts the program. It is the packaged program if there is one, and otherwise the build that came with these tests.</summary>
    public static string[] Command { get; } =
        Packed is null ? [Programs.Find("dotnet")!, Path.Combine(AppContext.BaseDirectory, "mailproxy.dll")] : [Path.Combine(Packed, "bin", "mailproxy")];

    /// <summary>Starts <c>mailproxy ARGUMENTS</c>.</summary>
    public static MailProxyProcess Start(params string[] arguments) => StartWithin([], arguments);

    /// <summary>Starts <c>mailproxy ARGUMENTS</c> through a wrapper command, which for example sets limits and then execs it.</summary>
    public static MailProxyProcess StartWithin(IReadOnlyList<string> limiter, params string[] arguments)
    {
        string[] command = [.. limiter, .. Command, .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..]);

        // Settings of the test runner must not reach the product.
        start.Environment.Remove("CONSUL_HTTP_ADDR");

        // Skip the warm-up, which takes seconds of CPU time. Tests of the warm-up switch it on with --set.
        if (arguments is ["proxy" or "dev", ..])
        {
            start.Environment["MAILPROXY__Rehearsal"] = "00:00:00";
        }

        // These commands wait for a proxy as long as for a probe, by default 5 s. A starved proxy's first answer takes longer.
        if (arguments is ["proxies" or "sessions" or "certificates" or "logins" or "mail" or "senders", ..])
        {
            start.Environment["MAILPROXY__Stores__Health__ProbeTimeout"] = "00:00:30";
        }

        // The tests use only their own CAs. Reading the system's list of CAs would take a tenth of a second.
        start.Environment["SSL_CERT_FILE"] = "/dev/null";
        start.Environment["SSL_CERT_DIR"] = "/nonexistent";

        // Normally .NET recompiles often-used methods with optimization. AsShortLived turns this off, but only the packaged program is then fast enough. Tests
        // of the warm-up leave recompiling as it is in production, because the warm-up exists to trigger it.
        start.Environment.Remove("DOTNET_TC_CallCountThreshold");
        var testsWarmup = TestContext.Current.TestClassInstance is WarmupRunnerTests;
        return new MailProxyProcess(Packed is null || testsWarmup ? start : start.AsShortLived());
    }
}
