using MailProxy.Operations;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Moving;
using MailProxy.Operations.Users;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace MailProxy.WebConsole.Tests;

/// <summary>A confirmed action runs, and the page says truly how it has ended.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class ActionTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    private const string Alice = "/console/users/alice%40example.org";

    [Fact]
    public async Task A_lock_runs_during_a_move_and_enter_confirms_it()
    {
        var moved = new TaskCompletionSource<Answer>();
        var api = new FixedOperations { Instead = request => request is MoveUserRequest ? moved.Task : null };
        await using var console = await browser.OpenAsync(api, Alice);
        var page = console.Page;
        await page.GetByLabel("Move to").SelectOptionAsync("store-3");
        await ConfirmAsync(page, "Move", "Move");
        await Expect(page.Locator(".work h2")).ToContainTextAsync("running");

        await Button(page, "Lock").ClickAsync();
        await page.GetByLabel("Reason, for other operators").FillAsync("stolen");
        await page.GetByLabel("Reason, for other operators").PressAsync("Enter");

        await Expect(page.Locator(".work .state")).ToHaveTextAsync(["done", "running"]);
        Assert.Equal(new LockUserRequest { User = "alice@example.org", Reason = "stolen" }, Assert.Single(api.Changes));
        await ConsoleBrowser.SaveAsync(console, "user-two-changes");
        moved.SetResult(new Ended(IsDone: true));
        await Expect(page.Locator(".work .state")).ToHaveTextAsync(["done", "done"]);
    }

    [Fact]
    public async Task A_lock_of_an_unknown_name_is_not_called_failed()
    {
        Answer unknown = new LockAnswer("nobody@example.org", IsLocked: true, IsChanged: true, ["proxy-1"], []) { IsUnknown = true };
        await using var console = await browser.OpenAsync(
            new FixedOperations { Instead = request => request is LockUserRequest ? Task.FromResult(unknown) : null }, Alice);

        await ConfirmAsync(console.Page, "Lock", "Lock");

        await Expect(console.Page.Locator(".work .state")).ToHaveTextAsync("done with a warning");
    }

    [Fact]
    public async Task A_stopped_drain_is_not_called_failed()
    {
        Answer stopped = new Ended(IsDone: false) { IsStopped = true };
        await using var console = await browser.OpenAsync(
            new FixedOperations { Stores = 1, Instead = request => request is DrainStoreRequest ? Task.FromResult(stopped) : null }, "/console/stores");

        await console.Page.GetByRole(AriaRole.Region, new() { Name = "Stores", Exact = true }).GetByRole(AriaRole.Button, new() { Name = "Drain" }).ClickAsync();
        await Button(console.Page, "Move them").ClickAsync();

        await Expect(console.Page.Locator(".work .state")).ToHaveTextAsync("stopped");
        await Expect(console.Page.Locator(".work").GetByRole(AriaRole.Alert)).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task The_next_users_page_has_nothing_of_the_last_user()
    {
        await using var console = await browser.OpenAsync(new FixedOperations(), Alice);
        var page = console.Page;
        await page.GetByLabel("Move to").SelectOptionAsync("store-3");
        await ConfirmAsync(page, "Lock", "Lock");
        await Expect(page.Locator(".work .state")).ToHaveTextAsync("done");

        await page.EvaluateAsync("Blazor.navigateTo('console/users/bob%40example.org')");

        await Expect(page.GetByText("bob@example.org sends a wrong password")).ToBeVisibleAsync();
        await Expect(page.Locator(".work")).ToHaveCountAsync(0);
        await Expect(page.GetByLabel("Move to")).ToHaveValueAsync("");
    }

    [Fact]
    public async Task A_user_of_a_locked_domain_gets_the_unlock_that_works()
    {
        var node = new AdminUser("proxy-1", "alice@example.org", new("active", "", []), [], null, [], 0, []) { LockName = "@example.org" };
        Answer why = new WhyAnswer("alice@example.org", "locked", "The domain is locked.", [node], []);
        var api = new FixedOperations { Instead = request => request is WhyRequest ? Task.FromResult(why) : null };
        await using var console = await browser.OpenAsync(api, Alice);

        await ConfirmAsync(console.Page, "Unlock the domain", "Unlock the domain");

        await Expect(console.Page.Locator(".work .state")).ToHaveTextAsync("done");
        Assert.Equal(new UnlockDomainRequest { Domain = "example.org" }, Assert.Single(api.Changes));
    }

    [Fact]
    public async Task Support_gets_the_buttons_to_lock_and_to_search_and_none_to_move()
    {
        await using var console = await browser.OpenAsync(new FixedOperations(), Alice, AdminRole.Support);
        var page = console.Page;
        await Expect(Button(page, "Lock")).ToBeVisibleAsync();
        await Expect(page.GetByLabel("Move to").Or(Button(page, "Hold logins"))).ToHaveCountAsync(0);
        await ConsoleBrowser.SaveAsync(console, "user-for-support");

        await console.GoAsync("/console/mail");
        await Expect(Button(page, "Search")).ToBeVisibleAsync();
        await console.GoAsync("/console/stores");
        await Expect(page.GetByRole(AriaRole.Cell, new() { Name = "store-2" })).ToBeVisibleAsync();
        await Expect(page.Locator("main td:last-child button")).ToHaveCountAsync(0);
    }

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static async Task ConfirmAsync(IPage page, string button, string yes)
    {
        await Button(page, button).ClickAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = yes }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }
}
