using System.Text;
using MailKit;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MimeKit;
using Xunit;

namespace MailProxy.EndToEnd.Tests.OtherStores;

/// <summary>A user with odd folder names, flags, a gap in the UIDs and a Sieve script, and two mail programs that have fetched everything.</summary>
internal sealed class FilledMailbox(IMailCluster cluster, string user) : IDisposable
{
    private const string Script = "require \"fileinto\";\r\nif header :contains \"subject\" \"filed\" { fileinto \"it's\"; }\r\n";

    private static readonly string[] Names = ["Entwürfe", "v1.2", "two words", "it's"];

    private readonly TempDirectory _folder = new();
    private List<string> _before = [];
    private Dictionary<string, ulong> _modSeqs = [];

    public async Task FillAsync()
    {
        foreach (var id in new[] { "gone", "one", "two", "last" })
        {
            await cluster.DeliverAsync(user, id);
        }

        using (var imap = await MailClients.ImapAsync(cluster, user))
        {
            var root = imap.GetFolder(imap.PersonalNamespaces[0]);
            foreach (var name in Names)
            {
                var folder = (await root.CreateAsync(name, isMessageFolder: true))!;
                folder = name == Names[0] ? (await folder.CreateAsync("Größe", isMessageFolder: true))! : folder;
                await folder.SubscribeAsync();
                using var message = await MimeMessage.LoadAsync(new MemoryStream(Encoding.Latin1.GetBytes(Messages.Make($"in{name.Length}"))));
                await folder.AppendAsync(new AppendRequest(message, MessageFlags.Draft, ["$Label1"], new DateTimeOffset(2020, 2, 3, 4, 5, 6, TimeSpan.Zero)));
            }

            await imap.Inbox!.OpenAsync(FolderAccess.ReadWrite);
            await imap.Inbox.AddFlagsAsync([0, 3], MessageFlags.Deleted, silent: true);
            await imap.Inbox.AddFlagsAsync(1, MessageFlags.Flagged | MessageFlags.Answered, silent: true);
            await imap.Inbox.ExpungeAsync();
        }

        await File.WriteAllTextAsync(_folder.File("script"), Script);
        await SieveAsync("--upload", "--localsieve", _folder.File("script"), "--remotesieve", "main");
        await SieveAsync("--activate", "--remotesieve", "main");
        System.IO.Directory.CreateDirectory(new Mbsync(_folder).Maildir);
        await new Mbsync(_folder).ConfigureAsync(cluster, user);
        await new Fetchmail(_folder).ConfigureAsync(cluster, user);
        (await new Fetchmail(_folder).PollAsync()).Expect(0);
        await RememberAsync();
    }

    /// <summary>Takes the mail as it is now for what must stay.</summary>
    public async Task RememberAsync()
    {
        await new Fetchmail(_folder).PollAsync();
        await new Mbsync(_folder).SyncAsync();
        (_before, _modSeqs) = await DescribeAsync();
    }

    /// <summary>Asserts that the mail is as before, and that neither mail program fetches anything.</summary>
    public async Task RequireSameAsync()
    {
        var (now, modSeqs) = await DescribeAsync();
        Assert.Equal(string.Join('\n', _before), string.Join('\n', now));
        Assert.All(_modSeqs, folder => Assert.InRange(modSeqs[folder.Key], folder.Value, ulong.MaxValue));
        var files = LocalFiles();
        await new Mbsync(_folder).SyncAsync();
        Assert.Equal(files, LocalFiles());
        (await new Fetchmail(_folder).PollAsync()).Expect(1);
        Assert.Matches("\"main\" ACTIVE", await SieveAsync("--list"));
        await SieveAsync("--download", "--remotesieve", "main", "--localsieve", _folder.File("back"));
        Assert.Equal(Script.ReplaceLineEndings().Trim(), (await File.ReadAllTextAsync(_folder.File("back"))).ReplaceLineEndings().Trim());
    }

    public void Dispose() => _folder.Dispose();

    private List<string> LocalFiles() =>
        [.. System.IO.Directory.EnumerateFiles(new Mbsync(_folder).Maildir, "*,U=*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private async Task<string> SieveAsync(params string[] arguments) => (await ForeignProgram.RunAsync(
        "sieve-connect",
        ["--server", "localhost", "--port", $"{cluster.Port(4190)}", "--nosrv", "--notlsverify", "--authmech", "PLAIN", "--user", user, "--passwordfd", "0", .. arguments],
        "secret\n")).Expect(0).Output;

    private async Task<(List<string> Lines, Dictionary<string, ulong> ModSeqs)> DescribeAsync()
    {
        var (lines, modSeqs) = (new List<string>(), new Dictionary<string, ulong>());
        using var imap = await MailClients.ImapAsync(cluster, user);
        var folders = await imap.GetFoldersAsync(imap.PersonalNamespaces[0], StatusItems.Count | StatusItems.HighestModSeq);
        var filled = folders.Where(folder => folder.Count > 0).DistinctBy(folder => folder.FullName);
        foreach (var folder in filled.OrderBy(folder => folder.FullName, StringComparer.Ordinal))
        {
            modSeqs[folder.FullName] = folder.HighestModSeq;
            await folder.OpenAsync(FolderAccess.ReadOnly);
            lines.Add($"{folder.FullName} {folder.UidValidity} {folder.UidNext} {folder.IsSubscribed && folder != imap.Inbox}");
            foreach (var one in await folder.FetchAsync(0, -1, MessageSummaryItems.UniqueId | MessageSummaryItems.Flags | MessageSummaryItems.InternalDate))
            {
                await using var content = await folder.GetStreamAsync(one.UniqueId);
                var digest = Convert.ToHexString(await System.Security.Cryptography.SHA256.HashDataAsync(content), 0, 6);
                lines.Add($"  {one.UniqueId.Id} {one.Flags & ~MessageFlags.Recent} {string.Join(' ', one.Keywords)} {one.InternalDate?.UtcDateTime:s} {digest}");
            }
        }

        return (lines, modSeqs);
    }
}
