using MailProxy.Store.Engine.Transfer;

namespace MailProxy.Store.Engine.Maildir;

/// <summary>Reads a user's Maildir that Dovecot, Courier or this store has written. The Maildir is not changed.</summary>
public static class MaildirReader
{
    /// <exception cref="IOException">The folder is not a Maildir, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to read a folder or file is denied.</exception>
    public static IEnumerable<MailItem> Read(string root, string user)
    {
        if (!Directory.Exists(root) || !IsMailbox(root))
        {
            throw new IOException($"{root} is not a Maildir: it has neither a folder cur nor a folder new.");
        }

        foreach (var folder in FoldersBelow(root).Where(IsMailbox).Order(StringComparer.Ordinal).Prepend(root).ToList())
        {
            var head = MaildirHead.Read(ReadFile(folder, MaildirHead.FileName));
            var name = folder == root ? MailboxName.Inbox : head?.Name ?? NameOf(Path.GetRelativePath(root, folder));
            var uids = UidList.Read(Lines(folder, "dovecot-uidlist") ?? Lines(folder, "courierimapuiddb") ?? []);
            var keywords = ReadKeywords(Lines(folder, "dovecot-keywords") ?? []);
            var files = ((string[])["cur", "new"]).Select(below => new DirectoryInfo(Path.Combine(folder, below))).Where(below => below.Exists)
                .SelectMany(below => below.EnumerateFiles()).Where(file => !file.Name.StartsWith('.'))
                .Select(file => (File: file, Uid: uids.UidOf(MaildirNames.BaseOf(file.Name))))
                .OrderBy(one => one.Uid ?? uint.MaxValue).ThenBy(one => one.File.LastWriteTimeUtc).ThenBy(one => one.File.Name, StringComparer.Ordinal)
                .ToList();

            // Files that are not in the UID list get new UIDs. The old server may give its next UIDs to other messages.
            yield return new MailboxItem(user, name, head?.SpecialUse ?? SpecialUse.None, uids.UidValidity, uids.UidNext) { MayGrow = true };
            foreach ((var file, var uid) in files)
            {
                var (flags, words) = MaildirNames.FlagsOf(file.Name, keywords);
                using var content = TryOpen(file, out var problem);
                yield return content is null ? new DamagedItem(user, name, uid ?? 0, problem)
                    : new MessageItem(uid ?? 0, flags, words, DateOf(file), HasCrlf: MaildirNames.IsOurs(file.Name)) { Content = content };
            }
        }

        if (ReadSubscriptions(root) is { } subscriptions)
        {
            yield return new SubscriptionsItem(user, subscriptions);
        }
    }

    // The store's own copies of a message share one file, and so one time. Their names have the date of each.
    private static DateTimeOffset DateOf(FileInfo file) =>
        MaildirNames.IsOurs(file.Name) && uint.TryParse(file.Name.Split('.')[0], CultureInfo.InvariantCulture, out var seconds) && seconds > 0
        && seconds != new DateTimeOffset(file.LastWriteTimeUtc).ToUnixTimeSeconds() ? DateTimeOffset.FromUnixTimeSeconds(seconds) : file.LastWriteTimeUtc;

    private static Stream? TryOpen(FileInfo file, out string problem)
    {
        try
        {
            problem = "";
            return MaildirNames.IsOurs(file.Name) && !file.Name.Contains(string.Create(CultureInfo.InvariantCulture, $",S={file.Length},"), StringComparison.Ordinal)
                ? throw new IOException($"{file.FullName} does not have the size that its name states.") : MessageContent.Checked(MaildirFile.Open(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            problem = error.Message;
            return null;
        }
    }

    // Directory.Exists is not used, because it reports an unreadable folder as missing.
    private static bool IsMailbox(string folder) => Directory.EnumerateDirectories(folder).Any(below => Path.GetFileName(below) is "cur" or "new");

    // In Maildir++, the mailbox A/B is the folder ".A.B". With Dovecot's LAYOUT=fs, it is the folder B inside the folder A. Symbolic links are not searched for
    // subfolders, because they can form loops.
    private static IEnumerable<string> FoldersBelow(string folder) => new DirectoryInfo(folder).EnumerateDirectories()
        .Where(below => below.Name is not ("cur" or "new" or "tmp" or "lost+found"))
        .SelectMany(below => (below.Name.StartsWith('.') || below.LinkTarget is not null ? [] : FoldersBelow(below.FullName)).Append(below.FullName));

    private static string NameOf(string path) => path.StartsWith('.')
        ? MaildirNames.Undotted(path[1..]) : ImapModifiedUtf7.DecodeLoosely(Encoding.UTF8.GetBytes(path.Replace(Path.DirectorySeparatorChar, '/')));

    // Version 2 of Dovecot's subscriptions file has a header of two lines, and tabs between the levels of a name.
    private static List<string>? ReadSubscriptions(string root) => Lines(root, "subscriptions") switch
    {
        ["V\t2", .. var names] => [.. names.Select(name => MaildirNames.Unescaped(name.Replace('\t', '/')))],
        { } names => [.. names.Select(MaildirNames.Undotted)],
        null => Lines(root, "courierimapsubscribed")?.Select(
            name => MaildirNames.Undotted(name.StartsWith("INBOX.", StringComparison.Ordinal) ? name[6..] : name))
            .ToList(),
    };

    private static string?[] ReadKeywords(string[] lines)
    {
        var keywords = new string?[MaildirNames.KeywordLetters];
        foreach (var line in lines)
        {
            if (line.Split(' ', 2) is [var number, var keyword] && byte.TryParse(number, CultureInfo.InvariantCulture, out var index)
                && index < keywords.Length)
            {
                keywords[index] = keyword;
            }
        }

        return keywords;
    }

    private static string[]? Lines(string folder, string name) =>
        ReadFile(folder, name) is { } content ? Encoding.UTF8.GetString(content).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries) : null;

    private static byte[]? ReadFile(string folder, string name) => Path.Combine(folder, name) is var path && File.Exists(path) ? File.ReadAllBytes(path) : null;
}
