using MailProxy.Operations.Admin;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Moving;
using MailProxy.Operations.Users;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.WebConsole.Tests;

[Trait(Tier.Name, Tier.Servers)]
public sealed class ConsoleTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    private static ILocatorAssertions Expect(ILocator locator) => Assertions.Expect(locator);

    public static TheoryData<string, string> Pages => new()
    {
        { "overview", "/console" },
        { "users", "/console/users" },
        { "user", "/console/users/alice%40example.org" },
        { "locks", "/console/locks" },
        { "sessions", "/console/sessions" },
        { "stores", "/console/stores" },
        { "failures", "/console/failures" },
        { "proxies", "/console/proxies" },
        { "mail", "/console/mail" },
        { "audit", "/console/audit" },
        { "jobs", "/console/jobs" },
        { "maps", "/console/maps" },
        { "trace", "/console/trace" },
        { "not-found", "/console/nosuch" },
    };

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Each_page_can_be_used_by_everybody_by_day_and_by_night(string name, string path)
    {
        await using var page = await browser.OpenAsync(new FixedOperations(), path);
        await ConsoleBrowser.SaveAsync(page, name);
        await page.CheckAccessAsync();
        await page.Page.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = ColorScheme.Dark });
        await ConsoleBrowser.SaveAsync(page, name + "-dark");
        await page.CheckAccessAsync("color-contrast");
        await page.Page.SetViewportSizeAsync(360, 740);
        await ConsoleBrowser.SaveAsync(page, name + "-small");
        await page.CheckWidthAsync();
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task An_empty_cluster_and_a_failure_are_told_in_words(string name, string path)
    {
        var api = new FixedOperations { IsEmpty = true };
        await using var page = await browser.OpenAsync(api, path);
        await ConsoleBrowser.SaveAsync(page, name + "-empty");
        if (name is "users" or "trace" or "not-found" or "mail")
        {
            return;
        }

        // After an error, the page still shows the last known data.
        var known = await page.Page.GetByRole(AriaRole.Main).GetByRole(AriaRole.Paragraph).First.InnerTextAsync();
        api.Problem = "Consul gave no usable answer: no leader.";
        await Expect(page.Page.GetByRole(AriaRole.Alert).GetByText("no leader").First).ToBeVisibleAsync();
        await Expect(page.Page.GetByText(known).First).ToBeVisibleAsync();
    }

    [Fact]
    public async Task A_job_is_stopped_after_a_question()
    {
        var api = new FixedOperations();
        await using var page = await browser.OpenAsync(api, "/console/jobs");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Stop" }).ClickAsync();
        await page.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Stop the job" }).ClickAsync();
        await Expect(page.Page.GetByRole(AriaRole.Button, new() { Name = "Close" })).ToBeVisibleAsync();
        Assert.Equal(new StopJobRequest { Job = "0a1b2c3d" }, Assert.Single(api.Changes));
    }

    [Theory]
    [InlineData("/console/mail", "Search", "The mail history of proxy-1 has a gap")]
    [InlineData("/console/audit", null, "The audit of proxy-1 has a gap")]
    [InlineData("/console/mail", null, "proxy-3 does not answer")]
    [InlineData("/console/users", null, "proxy-3 does not answer")]
    public async Task What_an_answer_lacks_is_an_alert(string path, string? button, string alert)
    {
        var api = new FixedOperations
        {
            Gaps = [new("proxy-1", Proxy.History.GapCause.Dropped, null, null, 7, "No space left on device")],
            Unanswered = [new("proxy-3", "connection refused")],
        };
        await using var page = await browser.OpenAsync(api, path);
        if (button is not null)
        {
            await page.Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
        }

        await Assertions.Expect(page.Page.GetByRole(AriaRole.Alert).Filter(new() { HasText = alert })).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Mail_is_searched_and_a_user_is_found_by_a_part_of_the_name_and_locked()
    {
        var api = new FixedOperations();
        await using var page = await browser.OpenAsync(api, "/console/mail?to=bob%40example.org", width: 390);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Search" }).ClickAsync();

        // Until the result is there, the page's first such button is in the table of senders.
        await page.Page.GetByRole(AriaRole.Region, new() { Name = "Mail", Exact = true })
            .GetByRole(AriaRole.Button, new() { Name = "Details" }).First.ClickAsync();
        await Expect(page.Page.GetByText("<<b>59@example.net>")).ToBeVisibleAsync();
        await Expect(page.Page.GetByText("proxy-2 keeps no history")).ToBeVisibleAsync();
        await ConsoleBrowser.SaveAsync(page, "mail-found");
        await page.CheckAccessAsync();
        await page.CheckWidthAsync();

        await page.GoAsync("/console/users?user=lic");
        await page.Page.GetByRole(AriaRole.Link, new() { Name = "alice@example.org" }).ClickAsync();
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Lock", Exact = true }).ClickAsync();
        await page.Page.GetByLabel("Reason, for other operators").FillAsync("stolen");
        await page.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Lock" }).ClickAsync();
        await Expect(page.Page.GetByRole(AriaRole.Button, new() { Name = "Close" })).ToBeVisibleAsync();
        Assert.Equal(new LockUserRequest { User = "alice@example.org", Reason = "stolen" }, Assert.Single(api.Changes));
    }

    [Fact]
    public async Task A_user_is_moved_after_a_question()
    {
        var api = new FixedOperations();
        await using var page = await browser.OpenAsync(api, "/console");

        // Blazor moves the focus to the heading a moment after the page is shown. Keys that are typed meanwhile would be lost.
        await Expect(page.Page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToBeFocusedAsync();
        await page.Page.GetByRole(AriaRole.Searchbox, new() { Name = "Find a user" }).FillAsync("alice@example.org");
        await page.Page.Keyboard.PressAsync("Enter");
        await page.Page.GetByLabel("Move to").SelectOptionAsync("store-3");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Move", Exact = true }).ClickAsync();
        await page.CheckAccessAsync();
        var dialog = page.Page.GetByRole(AriaRole.Dialog);

        // Cancel has the focus, so a user who presses keys without reading changes nothing.
        await Expect(dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel" })).ToBeFocusedAsync();
        await page.Page.Keyboard.PressAsync("Escape");
        await Expect(dialog).ToHaveCountAsync(0);
        Assert.Empty(api.Changes);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Move", Exact = true }).ClickAsync();
        await dialog.GetByRole(AriaRole.Button, new() { Name = "Move" }).ClickAsync();
        await Expect(page.Page.GetByText("lives at store-2 now")).ToBeVisibleAsync();
        Assert.Equal(new MoveUserRequest { User = "alice@example.org", Store = "store-3" }, Assert.Single(api.Changes));
    }

    [Fact]
    public async Task Whoever_may_only_look_gets_no_buttons_for_changes()
    {
        await using var page = await browser.OpenAsync(new FixedOperations(), "/console/stores", AdminRole.Reader);
        await Expect(page.Page.GetByText("may only look")).ToBeVisibleAsync();
        Assert.Equal(0, await page.Page.Locator("main td:last-child button").CountAsync());
        await Expect(page.Page.GetByRole(AriaRole.Cell, new() { Name = "store-2" })).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Twenty_stores_fit_on_one_screen()
    {
        await using var page = await browser.OpenAsync(new FixedOperations { Stores = 20, Problems = [] }, "/console/stores");
        var drains = page.Page.GetByRole(AriaRole.Region, new() { Name = "Stores", Exact = true }).GetByRole(AriaRole.Button, new() { Name = "Drain" });
        await Expect(drains).ToHaveCountAsync(20);
        await ConsoleBrowser.SaveAsync(page, "stores-twenty");
        await Expect(drains.Last).ToBeInViewportAsync(new() { Ratio = 1 });
    }

    [Fact]
    public async Task Text_of_users_and_stores_stays_text()
    {
        await using var page = await browser.OpenAsync(new FixedOperations(), "/console/users/%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E");
        await Expect(page.Page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("<img src=x onerror=alert(1)>");
        await Expect(page.Page.GetByText("<script>alert(1)</script>")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task A_trace_shows_its_lines()
    {
        await using var page = await browser.OpenAsync(new FixedOperations(), "/console/trace?user=alice%40example.org");
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Start" }).ClickAsync();
        await Expect(page.Page.GetByText("L OK <b>Logged in</b>")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Ten_thousand_sessions_can_be_sorted_and_searched()
    {
        await using var page = await browser.OpenAsync(new FixedOperations { Sessions = 10_000 }, "/console/sessions");
        var list = page.Page.GetByRole(AriaRole.Region, new() { Name = "Sessions" });
        await list.GetByRole(AriaRole.Button, new() { Name = "Age" }).ClickAsync();
        await Expect(list.GetByRole(AriaRole.Link).First).ToHaveTextAsync("user9999@example.org");
        await page.Page.GetByPlaceholder("user, store, address ...").FillAsync("user5000@");
        await Expect(list.GetByRole(AriaRole.Link)).ToHaveCountAsync(1);
        await Expect(list.GetByRole(AriaRole.Link)).ToHaveTextAsync("user5000@example.org");
    }
}
