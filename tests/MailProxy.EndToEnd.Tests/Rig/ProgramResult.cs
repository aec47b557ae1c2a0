using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>The exit code and output of a program.</summary>
internal sealed record ProgramResult(string Name, int ExitCode, string Output, string Errors)
{
    /// <summary>The exit code and all output, for assertion messages.</summary>
    public string All => $"{Name} ended with {ExitCode}\n{Output}\n{Errors}";

    /// <summary>Asserts that the program ended with this exit code.</summary>
    public ProgramResult Expect(int exitCode)
    {
        Assert.True(ExitCode == exitCode, All);
        return this;
    }
}
