using MailProxy.WebConsole.Layout;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor.Services;

namespace MailProxy.WebConsole;

/// <summary>The web console: pages below <c>/console</c> on the admin API's port.</summary>
public static class ConsoleSite
{
    // The Content-Security-Policy lets pages load resources only from this node. Inline styles are allowed, because MudBlazor and the pages use them.
    private const string ContentPolicy =
        "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; object-src 'none'; base-uri 'self'; form-action 'self'; frame-ancestors 'none'";

    public static void AddServices(IServiceCollection services, IOperations operations)
    {
        services.AddSingleton(operations).AddSingleton(TimeProvider.System).AddSingleton<SharedAnswers>();
        services.AddScoped<OperatorClient>().AddScoped<BrowserClock>().AddScoped<LastSearch>();

        // The data protection keys are needed only for pages that are currently open, so they need not outlive the process.
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddRazorComponents().AddInteractiveServerComponents();
        services.AddMudServices();

        // ASP.NET's DataProtectionHostedService is removed, because it would create an unused key and write it to the home directory.
        services.Remove(services.Single(service => service.ImplementationType?.Name == "DataProtectionHostedService"));
    }

    public static void Map(WebApplication application)
    {
        application.Use(next => context =>
        {
            context.Response.Headers.ContentSecurityPolicy = ContentPolicy;
            context.Response.Headers.XContentTypeOptions = "nosniff";
            context.Response.Headers["Referrer-Policy"] = "no-referrer";
            return next(context);
        });
        application.UseAntiforgery();
        application.MapGet(ConsoleAssets.Pattern, ConsoleAssets.ServeAsync);
        application.MapRazorComponents<App>().AddInteractiveServerRenderMode(options => options.ContentSecurityFrameAncestorsPolicy = null);
        application.MapGet("/", () => Results.Redirect("console"));
    }
}
