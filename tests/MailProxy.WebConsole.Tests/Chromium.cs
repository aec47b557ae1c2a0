using MailProxy.Testing;
using Microsoft.Playwright;

namespace MailProxy.WebConsole.Tests;

/// <summary>Finds and starts Debian's Chromium.</summary>
internal static class Chromium
{
    // This timeout is reached only if a page hangs, or on a very busy machine.
    public const int PatienceMilliseconds = 120_000;

    // The headless shell is Chromium without its user interface, and needs less CPU time. The variable CONSOLE_BROWSER can name another program.
    private static readonly string[] Browsers = Environment.GetEnvironmentVariable("CONSOLE_BROWSER") is { Length: > 0 } name
        ? [name] : ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

    /// <summary>Null if no browser is installed.</summary>
    public static string? Program => Browsers.Select(Programs.Find).FirstOrDefault(path => path is not null);

    public static Task<IBrowser> LaunchAsync(IPlaywright playwright) => playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
    {
        ExecutablePath = Program,
        Args = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run", "--disable-quic"],
    });
}
