using MudBlazor;

namespace MailProxy.WebConsole.Layout;

/// <summary>The colours of the light theme. The dark theme's colours are in console.css.</summary>
internal static class ConsoleTheme
{
    public static MudTheme Theme { get; } = new()
    {
        PaletteLight = new PaletteLight
        {
            Primary = "#1f5fa8",
            AppbarBackground = "#12324f",
            AppbarText = "#ffffff",
            Background = "#f5f7fa",
            DrawerBackground = "#ffffff",
            DrawerText = "#263238",
            TextPrimary = "#1c2733",
            TextSecondary = "#52606d",
            Error = "#b3261e",
            Warning = "#8a5300",
            Success = "#1b6e3c",
            Info = "#1f5fa8",
        },
        Typography = new Typography
        {
            Default = new DefaultTypography { FontFamily = ["system-ui", "Segoe UI", "Roboto", "sans-serif"], FontSize = "0.9375rem" },
        },
    };
}
