using MailProxy.Operations.Admin;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Status;
using MailProxy.Testing;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.WebConsole.Tests;

[Trait(Tier.Name, Tier.Servers)]
public sealed class ProblemPageTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    private static ClusterProblem Of(ProblemKind kind)
    {
        var subject = kind.IsOfStore ? "store-2" : kind == ProblemKinds.HeavySender ? "alice@example.org" : "proxy-2";
        string Say(string text) => text.Replace("{0}", subject, StringComparison.Ordinal);
        return new(kind.Severity, kind.Name, subject, Say(kind.What), $"the detail of {kind.Name}", Say(kind.Who), null, Say(kind.Remedy), []);
    }

    [Fact]
    public async Task Each_kind_of_problem_leads_to_a_page_that_shows_it()
    {
        var api = new FixedOperations();
        await using var console = await browser.OpenAsync(api, "/console", width: 390);
        var links = new List<(string Kind, string Link)>();
        foreach (var some in ProblemKinds.ByName.Values.Chunk(20))
        {
            api.Problems = [.. some.Select(Of)];
            foreach (var kind in some)
            {
                var item = console.Page.GetByRole(AriaRole.Listitem).Filter(new() { HasText = $"detail of {kind.Name}." });
                links.Add((kind.Name, (await item.GetByRole(AriaRole.Link).First.GetAttributeAsync("href"))!));
            }

            await console.CheckWidthAsync();
        }

        await console.CheckAccessAsync();
        api.Problems = [.. ProblemKinds.ByName.Values.Select(Of)];
        foreach (var page in links.GroupBy(one => one.Link, one => one.Kind))
        {
            await console.GoAsync($"/{page.Key}");
            foreach (var kind in page)
            {
                await Assertions.Expect(console.Page.GetByText($"detail of {kind}.")).ToBeVisibleAsync();
            }
        }
    }

    [Fact]
    public async Task A_heavy_senders_page_is_not_green_and_has_the_button_that_helps()
    {
        var api = new FixedOperations { IsEmpty = true, Problems = [Of(ProblemKinds.HeavySender)] };
        await using var console = await browser.OpenAsync(api, "/console/users/alice%40example.org");
        var button = new LocatorGetByRoleOptions { Name = "Lock alice@example.org" };
        await console.Page.GetByRole(AriaRole.Main).GetByRole(AriaRole.Button, button).WaitForAsync();
        await ConsoleBrowser.SaveAsync(console, "heavy-sender");
        Assert.Equal(0, await console.Page.Locator(".well").CountAsync());
        await console.Page.GetByRole(AriaRole.Main).GetByRole(AriaRole.Button, button).ClickAsync();
        await console.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, button).ClickAsync();
        await console.Page.GetByRole(AriaRole.Button, new() { Name = "Close" }).WaitForAsync();
        Assert.True(Assert.Single(api.Changes) is LockUserRequest { User: "alice@example.org", Reason: not null });

        await using var reader = await browser.OpenAsync(api, "/console", AdminRole.Reader);
        await reader.Page.GetByText("sends to many external recipients").WaitForAsync();
        Assert.Equal(0, await reader.Page.Locator(".problem-list button").CountAsync());
    }
}
