using System.Net;
using MailProxy.Http.Admin;
using MailProxy.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.WebConsole.Tests;

/// <summary>Tests the sign-in page on the admin API's port, with the real token check.</summary>
[Trait(Tier.Name, Tier.Servers)]
public sealed class SignInTests(ConsoleBrowser browser) : IClassFixture<ConsoleBrowser>
{
    private const string Token = "operators-token-1234";

    [Fact]
    public async Task A_person_signs_in_gets_the_page_that_was_asked_for_and_signs_out()
    {
        await using var page = await StartAsync();
        await page.Page.GotoAsync("/console/stores");
        await ConsoleBrowser.SaveAsync(page, "sign-in");
        await page.CheckAccessAsync();
        await SignInAsync(page, "a-wrong-token-1234");
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Alert)).ToHaveTextAsync("This is not the token of this proxy.");
        await SignInAsync(page, Token);
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("Stores");
        await Assertions.Expect(page.Page.GetByText("Ann", new() { Exact = true })).ToBeVisibleAsync();
        await page.Page.GetByText("Sign out").ClickAsync();
        await Assertions.Expect(page.Page.GetByLabel("Token")).ToBeVisibleAsync();
    }

    private static async Task SignInAsync(ConsolePage page, string token)
    {
        await page.Page.GetByLabel("Your name, for the log").FillAsync("Ann");
        await page.Page.GetByLabel("Token").FillAsync(token);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
    }

    private async Task<ConsolePage> StartAsync()
    {
        var token = AdminToken.Of(Token);
        var extension = new AdminExtension(
            () => null, IsOpen: false, new ConsoleSignIn(() => token, () => null, TimeProvider.System),
            services => ConsoleSite.AddServices(services, new FixedOperations()), ConsoleSite.Map, _ => Task.CompletedTask);
        var server = new AdminServer(new IPEndPoint(IPAddress.Loopback, 0), () => token, null, _ => { }, NullLoggerFactory.Instance, extension);
        await server.StartAsync(CancellationToken.None);
        return await browser.OpenAsync(server, $"http://{server.EndPoint}");
    }
}
