namespace MailProxy.Testing.Mistakes;

/// <summary>What a user or a sender does.</summary>
/// <param name="Store">Where the routes of the user's proxy lead.</param>
/// <param name="Id">For the new message or script, if there is one.</param>
public sealed record Use(Step Step, string Store, string Id)
{
    public const string Inbox = "INBOX";
    public const string HiddenFolder = "Retained";

    private static readonly string[] Folders = [Inbox, "Work", "Lists"];

    public string Folder => Step.Verb switch
    {
        Verb.Deliver or Verb.FetchByPop3 => Inbox,
        Verb.Archive => "Archive",
        Verb.FileHidden => HiddenFolder,
        _ => Folders[Step.Choice % Folders.Length],
    };

    public string ScriptName => $"filter{Step.Choice % 2}";

    /// <summary>The messages of the folder that the user reads or deletes.</summary>
    public IEnumerable<T> Choose<T>(IReadOnlyList<T> messages) =>
        messages.Where((_, index) => Step.Verb == Verb.FetchByPop3 || index == Step.Choice / Folders.Length % messages.Count);
}
