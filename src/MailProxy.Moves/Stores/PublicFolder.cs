namespace MailProxy.Moves.Stores;

/// <summary>A folder that belongs to no user, so that no move copies it.</summary>
/// <param name="Name">In Unicode, with the prefix of its namespace.</param>
internal sealed record PublicFolder(string Name, long Messages)
{
    private const int Named = 5;

    public static string Describe(IReadOnlyList<PublicFolder> folders)
    {
        var first = folders.Take(Named).Select(folder => $"{PrintableText.Of(folder.Name)} ({folder.Messages} messages)");
        return string.Join(", ", first) + (folders.Count > Named ? $", and {folders.Count - Named} more" : "");
    }
}
