using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Rig;

/// <summary>The Debian 13 that tests/install makes.</summary>
internal static class Debian13
{
    private static readonly string Root = ShippedFile.Path("TestResults", "debian-13");

    public static bool CanRun(string program) => Environment.IsPrivilegedProcess && File.Exists($"{Root}{program}");

    /// <summary>The words before a command that runs in that system. It sees the folders at the same paths as the test does.</summary>
    public static string[] Within(params string[] folders) => [ShippedFile.Path("tests", "tools", "in-system"), Root, .. folders, "--"];
}
