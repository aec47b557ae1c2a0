using System.Diagnostics;

namespace MailProxy.Testing;

/// <summary>Settings of .NET for programs that a test starts and soon ends.</summary>
public static class ShortLived
{
    /// <summary>
    /// Environment variables that stop .NET from compiling often-used methods again with optimization. That second compilation would take a third of the CPU
    /// time of a short-lived program. The value of CallCountingDelayMs is hexadecimal, and means 17 minutes.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        ["DOTNET_TC_CallCountingDelayMs"] = "100000",
        ["DOTNET_EnableWriteXorExecute"] = "0",
    };

    /// <summary>The variables as <c>NAME=VALUE</c>, for a command line.</summary>
    public static IEnumerable<string> Assignments => Variables.Select(variable => $"{variable.Key}={variable.Value}");

    public static ProcessStartInfo AsShortLived(this ProcessStartInfo start)
    {
        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        return start;
    }
}
