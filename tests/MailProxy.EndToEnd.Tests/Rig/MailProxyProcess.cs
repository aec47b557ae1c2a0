using System.Diagnostics;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>The real executable as a process of its own.</summary>
internal sealed class MailProxyProcess : WatchedProcess
{
    private MailProxyProcess(ProcessStartInfo start)
        : base(start)
    {
    }

    /// <summary>The folder that deploy/program/build has made, if tests/run or a developer has named one; otherwise null.</summary>
    public static string? Packed { get; } = Environment.GetEnvironmentVariable("TESTED_PROGRAM") is { Length: > 0 } folder ? folder : null;

    /// <summary>The command that starts the program: as it is in the package, or else as it was built with these tests.</summary>
    public static string[] Command { get; } =
        Packed is null ? [ForeignProgram.Find("dotnet")!, Path.Combine(AppContext.BaseDirectory, "mailproxy.dll")] : [Path.Combine(Packed, "bin", "mailproxy")];

    /// <summary>Starts <c>mailproxy ARGUMENTS</c>.</summary>
    public static MailProxyProcess Start(params string[] arguments) => StartWithin([], arguments);

    /// <summary>The same by a program that sets limits and then becomes it.</summary>
    public static MailProxyProcess StartWithin(IReadOnlyList<string> limiter, params string[] arguments)
    {
        string[] command = [.. limiter, .. Command, .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..]);

        // Settings of the test runner must not reach the product.
        start.Environment.Remove("CONSUL_HTTP_ADDR");

        // A warm-up takes seconds of CPU time; WarmupRunnerTests switch it on by --set.
        if (arguments is ["proxy" or "store", ..])
        {
            start.Environment["MAILPROXY__Rehearsal"] = "00:00:00";
        }

        return new MailProxyProcess(start);
    }
}
