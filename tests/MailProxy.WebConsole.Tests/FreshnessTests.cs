using MailProxy.Operations.Status;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace MailProxy.WebConsole.Tests;

/// <summary>A page shows what is true now, or says from when it is.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class FreshnessTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    [Fact]
    public async Task Where_the_mail_is_has_its_time_and_is_renewed_after_a_remap()
    {
        var api = new FixedOperations();
        await using var console = await browser.OpenAsync(api, "/console/users/alice%40example.org");
        await Expect(console.Page.GetByText("Verdict: right")).ToBeVisibleAsync();
        await Expect(console.Page.GetByText("The stores were asked at")).ToContainTextAsync("UTC+05:30");

        api.Home = "store-3";

        await Expect(console.Page.GetByText("Verdict: hidden")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_first_screen_counts_all_failed_logins_and_names_a_locked_domain()
    {
        await using var console = await browser.OpenAsync(new FixedOperations(), "/console");

        // Each of six samples has three refusals and one temporary failure.
        await Expect(console.Page.Locator(".figure", new() { HasText = "failed logins per minute" }).Locator(".value")).ToHaveTextAsync("24");
        await Expect(console.Page.GetByText("against logins and sending")).ToContainTextAsync("old.example");
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "1 domain is locked" }).ClickAsync();
        await Expect(console.Page.GetByText("by ann at 2027-01-05 08:30:00 UTC+05:30: unpaid")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Back_leads_to_the_last_search_and_an_alarms_search_begins_afresh()
    {
        var alarm = new ClusterProblem(
            Severity.Warning, ProblemKinds.HeavySender.Name, "eve@example.org", "eve sends much", "", "Its users.", null, "Look at it.", ["proxy-1"]);
        var api = new FixedOperations { Problems = [alarm] };
        await using var console = await browser.OpenAsync(api, "/console/mail");
        var page = console.Page;
        var (to, found) = (page.GetByLabel("To", new() { Exact = true }), page.GetByRole(AriaRole.Region, new() { Name = "Mail", Exact = true }));
        await to.FillAsync("bounces@example.org");
        await to.PressAsync("Enter");
        await Expect(found.GetByRole(AriaRole.Cell, new() { Name = "<>", Exact = true })).ToBeVisibleAsync();

        await page.GetByRole(AriaRole.Link, new() { Name = "Audit", Exact = true }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("Audit");
        await page.GoBackAsync();
        await Expect(found).ToBeVisibleAsync();
        await Expect(to).ToHaveValueAsync("bounces@example.org");

        await page.GetByRole(AriaRole.Link, new() { Name = "Search this mail" }).ClickAsync();
        await Expect(page.GetByLabel("From", new() { Exact = true })).ToHaveValueAsync("eve@example.org");
        await Expect(to).ToHaveValueAsync("");
        await Expect(found).ToHaveCountAsync(0);
    }
}
