namespace MailProxy.ForeignStores;

/// <summary>The sentences that say before a move what the user will notice.</summary>
internal static class Forecast
{
    private const int NamedFolders = 5;

    /// <param name="prefix">The prefix of folders at the new store.</param>
    /// <param name="changes">True for a <see cref="Folder.Path"/> in which the new store replaces characters.</param>
    public static IEnumerable<string> OfNames(Mailbox source, string prefix, char separator, Func<string, bool> changes)
    {
        var renamed = source.Folders.Where(folder => folder.Name != "INBOX" && folder.Path != OldCopy.Mark && (prefix != source.Prefix || changes(folder.Path)
            || (separator != source.Separator && folder.Name.AsSpan(source.Prefix.Length).ContainsAny(separator, source.Separator)))).ToList();
        var names = string.Join(", ", renamed.Take(NamedFolders).Select(folder => PrintableText.Of(folder.Path)));
        return renamed.Count == 0 ? []
            : [$"These folders get other names, so mail programs fetch them again: {names}{(renamed.Count > NamedFolders ? $", and {renamed.Count - NamedFolders} more" : "")}."];
    }

    public static string OfScript(string name, string store, string why) =>
        $"The Sieve script '{PrintableText.Of(name)}' will not run at {store}: {why.TrimEnd('.')}.";
}
