using MailProxy.Operations.Locks;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace MailProxy.WebConsole.Tests;

/// <summary>What is typed arrives, and the focus stays where people expect it.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class KeyboardTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    private const string Typed = "Ticket 4711 phishing mail";

    // Each message of the page's connection leaves 200 ms late.
    private const string FarAway = """
        const send = WebSocket.prototype.send;
        WebSocket.prototype.send = function (data) { setTimeout(() => send.call(this, data), 200); };
        """;

    [Fact]
    public async Task No_letter_is_lost_at_a_round_trip_of_200_ms()
    {
        var api = new FixedOperations();
        await using var console = await browser.OpenAsync(api, "/console");
        var page = console.Page;
        await page.AddInitScriptAsync(FarAway);
        await console.GoAsync("/console/users/alice%40example.org");
        await page.GetByRole(AriaRole.Button, new() { Name = "Lock", Exact = true }).ClickAsync();
        await Expect(page.GetByLabel("Reason, for other operators")).ToBeFocusedAsync();

        await page.Keyboard.TypeAsync($"{Typed}\n", new() { Delay = 60 });

        await Expect(page.Locator(".work .state")).ToHaveTextAsync("done");
        Assert.Equal(new LockUserRequest { User = "alice@example.org", Reason = Typed }, Assert.Single(api.Changes));

        await console.GoAsync("/console/mail");
        await page.GetByLabel("Message-ID").ClickAsync();
        await page.Keyboard.TypeAsync($"{Typed}\n", new() { Delay = 60 });
        await Eventually.TrueAsync(() => api.LastSearch is not null);
        Assert.Equal(Typed, api.LastSearch!.MessageId);

        await console.GoAsync("/console/users");
        await page.GetByLabel("Name, or a part of it").ClickAsync();
        await page.Keyboard.TypeAsync("somebody.else@example.org\n", new() { Delay = 60 });
        await Expect(page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("somebody.else@example.org");
    }

    [Theory]
    [InlineData("alice@")]
    [InlineData("@example.org")]
    [InlineData("alic")]
    public async Task A_part_of_a_name_leads_to_the_list_and_then_to_the_user(string part)
    {
        await using var console = await browser.OpenAsync(new FixedOperations(), "/console");
        var page = console.Page;
        await page.GetByRole(AriaRole.Searchbox, new() { Name = "Find a user" }).FillAsync(part);
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = "alice@example.org" })).ToBeVisibleAsync();

        await page.GetByLabel("Name, or a part of it").PressAsync("Enter");

        await Expect(page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("alice@example.org");
    }

    [Fact]
    public async Task The_first_link_skips_to_the_content()
    {
        await using var console = await browser.OpenAsync(new FixedOperations(), "/console/stores");
        await Expect(console.Page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToBeFocusedAsync();

        await console.Page.GetByText("Skip to the content").PressAsync("Enter");

        await Expect(console.Page.GetByRole(AriaRole.Main)).ToBeFocusedAsync();
    }

    [Fact]
    public async Task Stores_are_in_the_order_of_their_numbers_and_keep_their_rows()
    {
        var api = new FixedOperations { Stores = 11, Offline = 0, Problems = [] };
        await using var console = await browser.OpenAsync(api, "/console/stores");
        var rows = console.Page.GetByRole(AriaRole.Region, new() { Name = "Stores", Exact = true }).Locator("tbody tr");
        var drain = rows.Filter(new() { HasText = "store-3" }).GetByRole(AriaRole.Button, new() { Name = "Drain" });
        await drain.FocusAsync();

        api.Offline = 10;

        await Expect(rows.Nth(9)).ToContainTextAsync("offline");
        await Expect(rows).ToContainTextAsync(Enumerable.Range(1, 11).Select(number => $"store-{number}"));
        await Expect(drain).ToBeFocusedAsync();
    }
}
