using MailProxy.EndToEnd.Tests.Rig;
using Xunit;

namespace MailProxy.EndToEnd.Tests.Configuration;

/// <summary>Checks that docs/telemetry-reference.md matches the code. With WRITE_SETTINGS=1 in the environment, the test writes the page.</summary>
public sealed class TelemetryPageTests
{
    public const string Command = "WRITE_SETTINGS=1 dotnet run -c Release --project tests/MailProxy.EndToEnd.Tests -- -class '*TelemetryPageTests'";

    [Fact]
    public void The_page_is_what_the_code_says()
    {
        var root = Path.GetFullPath(Path.Combine(ExampleFiles.Source, ".."));
        var text = TelemetryPage.Write(Path.Combine(root, "src"));
        var file = Path.Combine(root, "docs", "telemetry-reference.md");
        if (Environment.GetEnvironmentVariable("WRITE_SETTINGS") == "1")
        {
            File.WriteAllText(file, text);
        }

        Assert.True(File.Exists(file) && File.ReadAllText(file) == text, $"docs/telemetry-reference.md is not what the code says. Run: {Command}");
    }
}
