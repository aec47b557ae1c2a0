using MudBlazor;

namespace MailProxy.WebConsole.Parts;

internal static class Questions
{
    private static readonly DialogOptions Options = new() { CloseOnEscapeKey = true, BackdropClick = true, MaxWidth = MaxWidth.ExtraSmall };

    /// <summary>Shows a confirmation dialog. Returns true if the user confirms.</summary>
    /// <param name="text">A description of what will happen if the user confirms.</param>
    /// <param name="yes">The label of the confirmation button.</param>
    public static async Task<bool> AskAsync(this IDialogService dialogs, string title, string text, string yes)
    {
        var dialog = await dialogs.ShowAsync<Question>(title, new DialogParameters { [nameof(Question.Text)] = text, [nameof(Question.Yes)] = yes }, Options);
        return await dialog.Result is { Canceled: false };
    }
}
