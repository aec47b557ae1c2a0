using MudBlazor;

namespace MailProxy.WebConsole.Parts;

internal static class Questions
{
    public const string Locking = "All sessions end, and nobody can log in or send with such a name until you unlock. Mail still arrives.";

    private static readonly DialogOptions Options = new() { CloseOnEscapeKey = true, BackdropClick = true, MaxWidth = MaxWidth.ExtraSmall };

    /// <summary>Shows a confirmation dialog. Returns true if the user confirms.</summary>
    /// <param name="text">A description of what will happen if the user confirms.</param>
    /// <param name="yes">The label of the confirmation button.</param>
    public static async Task<bool> AskAsync(this IDialogService dialogs, string title, string text, string yes) =>
        await dialogs.AskAsync(title, text, yes, asks: null) is not null;

    /// <summary>Returns the reason of a lock, which may be empty. Returns null if the user cancels.</summary>
    public static Task<string?> AskForLockAsync(this IDialogService dialogs, string name) =>
        dialogs.AskAsync($"Lock {name}?", Locking, "Lock", "Reason, for other operators");

    private static async Task<string?> AskAsync(this IDialogService dialogs, string title, string text, string yes, string? asks)
    {
        var parameters = new DialogParameters { [nameof(Question.Text)] = text, [nameof(Question.Yes)] = yes, [nameof(Question.Asks)] = asks };
        var dialog = await dialogs.ShowAsync<Question>(title, parameters, Options);
        return await dialog.Result is { Canceled: false, Data: string typed } ? typed : null;
    }
}
