using System.Net;
using MailProxy.Operations.Admin;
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
    private const string OwnToken = "bobs-own-token-1234";

    [Fact]
    public async Task A_person_signs_in_gets_the_page_that_was_asked_for_and_signs_out()
    {
        var server = await StartAsync();
        await using var page = await browser.OpenAsync(server, $"http://{server.EndPoint}");
        await page.Page.GotoAsync("/console/stores");
        await ConsoleBrowser.SaveAsync(page, "sign-in");
        await page.CheckAccessAsync();
        await SignInAsync(page, "a-wrong-token-1234");
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Alert)).ToHaveTextAsync("This is not the token of this proxy.");
        await Assertions.Expect(page.Page.GetByLabel("Your name, for the log")).ToHaveValueAsync("Ann");
        await SignInAsync(page, Token);
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync("Stores");
        await Assertions.Expect(page.Page.GetByText("Ann", new() { Exact = true })).ToBeVisibleAsync();
        await page.SignOutAsync();
        await Assertions.Expect(page.Page.GetByLabel("Token")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task A_sign_out_turns_the_other_tabs_into_the_sign_in_page()
    {
        var server = await StartAsync();
        await using var page = await browser.OpenAsync(server, $"http://{server.EndPoint}");
        await page.Page.GotoAsync("/console/stores");
        await SignInAsync(page, Token);
        await page.Page.Locator("main[aria-busy=false]").WaitForAsync();
        var other = await page.Page.RunAndWaitForPopupAsync(() => page.Page.EvaluateAsync("void window.open('console/locks')"));
        await other.Locator("main[aria-busy=false]").WaitForAsync();

        await page.SignOutAsync();

        await Assertions.Expect(other.GetByLabel("Token")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_console_works_below_a_path_of_the_documented_nginx_with_an_operators_own_token()
    {
        Assert.SkipWhen(Programs.Find("nginx") is null, "nginx is not installed");
        using var folder = new TempDirectory();
        var (server, port) = (await StartAsync(), HeldPort.Take());
        var block = PageBlock.Read("operations.md", "The console behind a reverse proxy").Single().Text;
        await using var nginx = new NginxServer(folder, $$"""
            http {
                access_log off; proxy_buffering off;
                {{string.Concat("client_body proxy fastcgi uwsgi scgi".Split(' ').Select(kind => $"{kind}_temp_path {folder.File(kind)};"))}}
                server { listen 127.0.0.1:{{port}}; {{block.Replace("127.0.0.1:8083", $"{server.EndPoint}", StringComparison.Ordinal)}} }
            }
            """);
        await nginx.ListensAsync();

        // A request outside the path fails the test.
        var root = $"http://127.0.0.1:{port}/mailproxy/";
        await using var console = await browser.OpenAsync(server, root);
        var (page, heading) = (console.Page, console.Page.GetByRole(AriaRole.Heading, new() { Level = 1 }));
        await page.GotoAsync("console/users/alice%40example.org");
        await SignInAsync(console, OwnToken);
        await page.Locator("main[aria-busy=false]").WaitForAsync();
        await Assertions.Expect(heading).ToHaveTextAsync("alice@example.org");
        await Assertions.Expect(page.GetByText("bob, may only look")).ToBeVisibleAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "store-2 is down" }).First.ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync($"{root}console/stores");
        await page.GotoAsync("");
        await Assertions.Expect(heading).ToHaveTextAsync("Overview");
        await console.SignOutAsync();
        await Assertions.Expect(page).ToHaveURLAsync($"{root}console/sign-in");
    }

    private static async Task SignInAsync(ConsolePage page, string token)
    {
        await page.Page.GetByLabel("Your name, for the log").FillAsync("Ann");
        await page.Page.GetByLabel("Token").FillAsync(token);
        await page.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
    }

    private static async Task<AdminServer> StartAsync()
    {
        var token = AdminToken.Of(Token);
        NamedToken[] operators = [new("bob", AdminRole.Reader, AdminToken.Of(OwnToken))];
        var extension = new AdminExtension(
            () => null, IsOpen: false, new ConsoleSignIn(() => token, () => null, TimeProvider.System) { Operators = () => operators },
            services => ConsoleSite.AddServices(services, new FixedOperations()), ConsoleSite.Map, _ => Task.CompletedTask);
        var server = new AdminServer(new IPEndPoint(IPAddress.Loopback, 0), () => token, null, _ => { }, NullLoggerFactory.Instance, extension);
        await server.StartAsync(CancellationToken.None);
        return server;
    }
}
