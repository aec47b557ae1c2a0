using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.WebConsole.Tests;

/// <summary>Tests the console of a real cluster with the packaged program. Trimming could remove code that runs only when a browser uses the console.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class PackedConsoleTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    [Fact]
    public async Task Each_page_works_a_user_is_moved_and_a_killed_store_is_shown()
    {
        var packed = Environment.GetEnvironmentVariable("TESTED_PROGRAM");
        Assert.SkipWhen(string.IsNullOrEmpty(packed), "needs the packed program: run tests/run --servers, or set TESTED_PROGRAM");
        using var folder = new TempDirectory();
        var ports = PortBase.Find();
        await using var cluster = new Cluster(new(Path.Combine(packed, "bin", "mailproxy"), ["dev", "--port-base", $"{ports}", "--data", folder.File("d")]));
        var stores = await cluster.SeeAsync("store-2: process");
        await using var console = await browser.OpenAsync(Stream.Null, $"http://127.0.0.1:{ports + 7083}");
        var page = console.Page;
        foreach (var row in ConsoleTests.Pages)
        {
            if (row.Data is not ("not-found", _))
            {
                await console.GoAsync(row.Data.Item2);
            }
        }

        await console.GoAsync("/console/users/alice%40example.org");
        await page.GetByLabel("Move to").SelectOptionAsync("store-2");
        await page.GetByRole(AriaRole.Button, new() { Name = "Move", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Move" }).ClickAsync();
        await Assertions.Expect(page.GetByText("lives at store-2 now").First).ToBeVisibleAsync();

        await console.GoAsync("/console/trace?user=alice%40example.org");
        await page.GetByRole(AriaRole.Button, new() { Name = "Start" }).ClickAsync();
        using var client = new System.Net.Sockets.TcpClient("127.0.0.1", ports + 143);
        using var reader = new StreamReader(client.GetStream());
        await client.GetStream().WriteAsync("a LOGIN alice@example.org secret\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        while (await reader.ReadLineAsync(TestContext.Current.CancellationToken) is { } line && !line.StartsWith("a ", StringComparison.Ordinal))
        {
            Assert.StartsWith("* ", line, StringComparison.Ordinal);
        }

        await console.GoAsync("/console/sessions");
        await Assertions.Expect(page.Locator(".paged").GetByRole(AriaRole.Link)).ToHaveTextAsync("alice@example.org");
        var export = await page.RunAndWaitForDownloadAsync(() => page.GetByRole(AriaRole.Button, new() { Name = "Export" }).ClickAsync());
        Assert.Equal("sessions.csv", export.SuggestedFilename);

        await console.GoAsync("/console");
        using var second = Process.GetProcessById(int.Parse(Regex.Match(stores, @"store-2: process (\d+)").Groups[1].Value, CultureInfo.InvariantCulture));
        second.Kill();
        await Assertions.Expect(page.GetByText("The users of store-2 cannot log in")).ToBeVisibleAsync();
    }

    private sealed class Cluster(ProcessStartInfo start) : WatchedProcess(start.AsShortLived());
}
