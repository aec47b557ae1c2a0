using System.Net;
using System.Security.Claims;
using MailProxy.Operations.Admin;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Xunit;

namespace MailProxy.WebConsole.Tests;

/// <summary>Debian's Chromium, which all tests share, and servers with the console.</summary>
public sealed class ConsoleBrowser : IAsyncLifetime
{
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>The folder for screenshots of the pages, which people can look at after a change. If it is null, no screenshots are taken.</summary>
    private static readonly string? Pictures = Environment.GetEnvironmentVariable("CONSOLE_PICTURES");

    public async ValueTask InitializeAsync()
    {
        if (Chromium.Program is not null)
        {
            Assertions.SetDefaultExpectTimeout(Chromium.PatienceMilliseconds);
            _playwright = await Playwright.CreateAsync();
            _browser = await Chromium.LaunchAsync(_playwright);
        }
    }

    internal async Task<ConsolePage> OpenAsync(FixedOperations api, string path, AdminRole role = AdminRole.Operator, bool isDark = false, int width = 1280)
    {
        var server = await ServeAsync(api, role);
        var opened = await OpenAsync(server, server.Urls.First(), isDark, width);
        await opened.GoAsync(path);
        return opened;
    }

    /// <summary>Opens an empty page. The server is stopped when the page is disposed.</summary>
    internal async Task<ConsolePage> OpenAsync(IAsyncDisposable server, string url, bool isDark = false, int width = 1280)
    {
        Assert.SkipWhen(_browser is null, "chromium is not installed");
        var page = await _browser!.NewPageAsync(new BrowserNewPageOptions
        {
            BaseURL = url,
            ViewportSize = new ViewportSize { Width = width, Height = 800 },
            TimezoneId = "Asia/Kolkata",
            ReducedMotion = ReducedMotion.Reduce,
            ColorScheme = isDark ? ColorScheme.Dark : ColorScheme.Light,
        });
        page.SetDefaultTimeout(Chromium.PatienceMilliseconds);
        return new ConsolePage(server, url, page);
    }

    /// <summary>Waits until the page is drawn, and takes a screenshot if screenshots are wanted.</summary>
    internal static async Task SaveAsync(ConsolePage page, string name)
    {
        await page.Page.EvaluateAsync("""
            async () => {
                await new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)));
                await Promise.allSettled(document.getAnimations().filter(one => one instanceof CSSTransition).map(one => one.finished));
            }
            """);
        if (!string.IsNullOrEmpty(Pictures))
        {
            await page.Page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(Pictures, name + ".png"), FullPage = true });
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_browser?.DisposeAsync() ?? ValueTask.CompletedTask);
        _playwright?.Dispose();
    }

    private static async Task<WebApplication> ServeAsync(FixedOperations api, AdminRole role)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        ConsoleSite.AddServices(builder.Services, api);
        var application = builder.Build();
        application.Use((context, next) =>
        {
            context.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "Ann"), new(ClaimTypes.Role, role.ToString())], "test"));
            return next(context);
        });
        ConsoleSite.Map(application);
        await application.StartAsync();
        return application;
    }
}
