using System.Diagnostics;
using System.Text;
using MailProxy.Testing;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>Runs external programs and waits for them to exit.</summary>
internal static class ForeignProgram
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Skips the test if one of the programs is missing.</summary>
    public static void Require(params string[] names)
    {
        foreach (var name in names)
        {
            Assert.SkipUnless(Programs.Has(name), $"{name} is not installed");
        }
    }

    /// <summary>Runs a command line whose first word is the program.</summary>
    public static Task<ProgramResult> RunAsync(string[] command, TimeSpan? patience = null) =>
        RunAsync(command[0], command[1..], patience: patience);

    /// <summary>Runs a program, and writes <paramref name="input"/> to its standard input.</summary>
    public static async Task<ProgramResult> RunAsync(
        string name, IEnumerable<string> arguments, string input = "", IReadOnlyDictionary<string, string>? environment = null, TimeSpan? patience = null)
    {
        var start = new ProcessStartInfo(Programs.Find(name) ?? name, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.Latin1,
            StandardErrorEncoding = Encoding.Latin1,
            StandardInputEncoding = Encoding.Latin1,
        };
        foreach (var (key, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[key] = value;
        }

        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync().WaitAsync(patience ?? Patience);
        }
        catch (TimeoutException)
        {
            await process.KillTreeAsync();

            // A daemon that has left the tree may keep the pipes open.
            var said = Task.WhenAll(output, errors);
            await ((Task)said.WaitAsync(TimeSpan.FromSeconds(10))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var text = said.IsCompletedSuccessfully ? string.Concat(await said) : "";
            throw new TimeoutException($"{name} {string.Join(' ', arguments)} did not end within {patience ?? Patience}:\n{text}");
        }

        return new ProgramResult(name, process.ExitCode, await output, await errors);
    }
}
