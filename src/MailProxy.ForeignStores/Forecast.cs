using MailProxy.ForeignStores.Targets;

namespace MailProxy.ForeignStores;

/// <summary>The sentences that say before a move what the user will notice.</summary>
internal static class Forecast
{
    private const int NamedFolders = 5;

    public static async Task<MovePreview> OfMoveAsync(MoveRecord move, Account source, ICopyTarget target, CancellationToken stop)
    {
        var (mail, shared) = await source.ByImapAsync(
            async session =>
            {
                var read = (await session.ReadAsync(withMessages: true, stop)).WithoutMark();
                return (read, await SharedFolders.FindAsync(session, read, source.Name, stop));
            },
            stop);
        List<string> notes = [.. await target.ForetellAsync(mail, await source.ReadScriptsAsync(stop), stop)];
        notes.AddRange(mail.Foreign.Select(prefix => $"The folders in '{PrintableText.Of(prefix)}' are not the user's own, and are not copied."));
        foreach (var (folder, others) in shared)
        {
            notes.Add($"The folder {PrintableText.Of(folder.Path)} is shared with {others}. They lose it, and see only its old copy at {move.From}. "
                + $"Bring over what they add there with 'mailproxy user merge {ShellWord.Of(move.User)} --from {move.From}'.");
        }

        var isNative = target is DovecotTarget { IsNative: true };
        if (!isNative && move.FromKind != StoreKind.Reference)
        {
            notes.Add("Rights on folders and their annotations are not copied.");
        }

        if (!isNative && !source.HasSieve)
        {
            notes.Add($"Sieve scripts are not copied, because {move.From} registers no port for them.");
        }

        if (await OfUidlsAsync(move, source, mail, isNative, stop) is { } uidls)
        {
            notes.Add(uidls);
        }

        var messages = mail.Folders.SelectMany(folder => folder.Messages);
        return new(move.User, move.From, move.To, messages.Count(), messages.Sum(message => (long)message.Size), notes);
    }

    /// <param name="prefix">The prefix of folders at the new store.</param>
    /// <param name="changes">True for a <see cref="Folder.Path"/> in which the new store replaces characters.</param>
    public static IEnumerable<string> OfNames(Mailbox source, string prefix, char separator, Func<string, bool> changes)
    {
        var renamed = source.Folders.Where(folder => folder.Name != "INBOX" && (prefix != source.Prefix || changes(folder.Path)
            || (separator != source.Separator && folder.Name.AsSpan(source.Prefix.Length).ContainsAny(separator, source.Separator)))).ToList();
        var names = string.Join(", ", renamed.Take(NamedFolders).Select(folder => PrintableText.Of(folder.Path)));
        return renamed.Count == 0 ? []
            : [$"These folders get other names, so mail programs fetch them again: {names}{(renamed.Count > NamedFolders ? $", and {renamed.Count - NamedFolders} more" : "")}."];
    }

    public static string OfScript(string name, string store, string why) =>
        $"The Sieve script '{PrintableText.Of(name)}' will not run at {store}: {why.TrimEnd('.')}.";

    private static async Task<string?> OfUidlsAsync(MoveRecord move, Account source, Mailbox mail, bool isNative, CancellationToken stop)
    {
        if (!source.HasPop3 || mail.Inbox is not { Messages.Count: > 0 } inbox)
        {
            return null;
        }

        const string Otherwise = "the move needs --accept-new-uidls, and mail programs that leave mail on the server fetch it again.";
        try
        {
            var format = UidlMatch.FormatOf(inbox, await source.ReadUidlsAsync(stop));
            var setting = format switch
            {
                "cyrus" => "pop3_uidl_format = %v.%u",
                "own" => "pop3_uidl_format = %Xv.%Xu",
                _ => isNative ? "the same pop3_uidl_format" : "the plugin pop3_migration",
            };
            return format == "dovecot" || move.ToKind == StoreKind.Reference ? null : $"POP3 ids are kept only if {move.To} has {setting}. Otherwise {Otherwise}";
        }
        catch (MoveException exception)
        {
            return $"The POP3 ids could not be read ({exception.Message}). If that stays so, {Otherwise}";
        }
    }
}
