using MailProxy.EndToEnd.Tests.Many;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.WebConsole.Tests;
using Microsoft.Playwright;
using Xunit;
using static MailProxy.EndToEnd.Tests.Installed.InstalledCluster;

namespace MailProxy.EndToEnd.Tests.Installed;

/// <summary>A job that is begun in a browser.</summary>
[Trait(Tier.Name, Tier.Long)]
public sealed class ConsoleJobTests
{
    [Fact]
    public async Task A_drain_ends_although_the_page_is_closed_and_its_node_is_killed()
    {
        Assert.SkipWhen(Chromium.Program is null, "chromium is not installed");
        await using var cluster = await StartAsync(users: 24);
        var mail = await LiveMail.StartWithOneEachAsync(cluster, cluster.Users);
        await using (var stuck = await StuckDelivery.BeginAsync(cluster, cluster.Users[^1]))
        {
            await DrainInTheConsoleAsync(cluster);
            await stuck.HeldAsync();
            await Eventually.TrueAsync(() => cluster.Nodes["store-2"].CountOf(": activated") > 0, () => cluster.Logs);
            Assert.Equal(First, (string?)(await cluster.JobAsync("running"))["node"]);
            await cluster.Nodes[First].KillAsync();
        }

        var job = await cluster.JobAsync("done");
        Assert.Equal((Second, "stores drain store-1", "Ann (web console)"), ((string?)job["node"], (string?)job["command"], (string?)job["operator"]));
        await mail.EndAsync();
        Assert.All(await Task.WhenAll(cluster.Users.Select(cluster.StoreOfAsync)), store => Assert.Equal("store-2", store));
        Assert.Empty(await cluster.Consul.KeysAsync("moves") + await cluster.Consul.KeysAsync("plans"));
        Assert.All(await Task.WhenAll(cluster.Users.Select(user => cluster.Consul.ReadAsync($"users/{user}"))), pin => Assert.DoesNotMatch("held|moving", pin));
    }

    internal static async Task<IPage> SignInAsync(IBrowser browser, InstalledCluster cluster, string node, string path)
    {
        var page = await browser.NewPageAsync(new() { BaseURL = cluster.UrlOf(node), IgnoreHTTPSErrors = true });
        page.SetDefaultTimeout(Chromium.PatienceMilliseconds);
        await page.GotoAsync(path);
        await page.GetByLabel("Your name").FillAsync("Ann");
        await page.GetByLabel("Token").FillAsync(Token);
        await page.RunAndWaitForWebSocketAsync(() => page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync());
        await page.Locator("main[aria-busy=false]").WaitForAsync();
        return page;
    }

    private static async Task DrainInTheConsoleAsync(InstalledCluster cluster)
    {
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await Chromium.LaunchAsync(playwright);
        var page = await SignInAsync(browser, cluster, First, "/console/stores");
        await page.Locator("tr", new() { HasText = "store-1" }).GetByRole(AriaRole.Button, new() { Name = "Drain" }).ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Move them" }).ClickAsync();
        await page.GetByText("which goes on if you leave").WaitForAsync();
    }
}
