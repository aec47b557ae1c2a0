using MailProxy.EndToEnd.Tests.Dovecot;
using MailProxy.EndToEnd.Tests.Installed;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;

namespace MailProxy.EndToEnd.Tests.Mistakes;

/// <summary>A Dovecot with the settings of the manual. If its doveadm is not registered, it stands for any IMAP server.</summary>
internal sealed class RealDovecot(SiteStore store, string disk, Flaw flaw) : RealStore(store.Id, disk), IAsyncDisposable
{
    private readonly int _first = PortBase.FindForDovecot();
    private Dictionary<string, string> _meta = [];
    private DovecotServer? _server;

    public override int ImapsPort => _first + 93;

    /// <summary>Settings that come after all others.</summary>
    public string More { get; set; } = "";

    public async Task InstallAsync(SiteFiles files, GuardedConsul consul, RealStore? imapcHost)
    {
        var ports = new Dictionary<string, int> { ["imap"] = _first + 43, ["pop3"] = _first + 10, ["lmtp"] = _first + 24, ["sieve"] = _first + 41 };
        var moving = PageBlock.Read("moving-in.md", "Prepare a new Dovecot");
        var location = store.Server == Server.Mdbox ? $"mdbox:{Disk}/%u/mdbox" : $"maildir:{Disk}/%u/Maildir";
        var homes = Disk;
        if (flaw == Flaw.OneFolder)
        {
            // If the two stores shared their locks too, doveadm would wait for itself, and no move would begin.
            homes = files[$"homes-{Id}"];
            location += ":VOLATILEDIR=~/locks";
        }

        var text = $$"""
            {{moving[0].Text}}
            mail_location = {{location}}
            mail_fsync = never
            plugin {
              sieve = file:{{Disk}}/%u/sieve;active={{Disk}}/%u/.dovecot.sieve
            }

            """;
        if (store.IsDovecot)
        {
            ports["dsync"] = HeldPort.Take();
            ports["doveadm"] = HeldPort.Take();
            text += DovecotConfiguration.ForMoves(files.Folder, ports["dsync"], ports["doveadm"]);
        }
        else
        {
            text += "imap_capability = IMAP4rev1 SASL-IR ID LITERAL+ NAMESPACE UIDPLUS\n";
        }

        if (store.IsDovecot && imapcHost is not null)
        {
            text += moving[1].Text.Replace("old.example.org", "localhost").Replace("= 993", $"= {imapcHost.ImapsPort}")
                .Replace("mailproxy", DovecotOptions.MasterUser).Replace("MASTER-PASSWORD", DovecotOptions.MasterPassword);
        }

        if (flaw == Flaw.PublicFolder)
        {
            // NAMESPACE does not name a hidden one, so its folders look like the user's own.
            text += $$"""
                namespace everybody {
                  type = public
                  prefix = Public/
                  separator = /
                  location = maildir:{{Disk}}/.everybody
                  hidden = yes
                  list = children
                  subscriptions = no
                }
                """;
        }

        _server = new(new(files[Id], _first, DovecotTls.Required) { Mail = homes, More = $"{text}\n{More}\n" });
        await _server.InstallAsync(files.Authority);
        _meta = new(ports.ToDictionary(port => port.Key, port => $"{port.Value}")) { ["login"] = "master" };
        await RegisterAsync(consul);
        if (flaw == Flaw.PublicFolder)
        {
            string[] config = ["-c", _server.Options.File];
            (await ForeignProgram.RunAsync("doveadm", [.. config, "mailbox", "create", "-u", Site.Everybody, RealUser.PublicFolder])).Expect(0);
            (await ForeignProgram.RunAsync(
                "doveadm", [.. config, "save", "-u", Site.Everybody, "-m", RealUser.PublicFolder], Letters.Message(Letters.PublicId))).Expect(0);
        }
    }

    public Task RegisterAsync(GuardedConsul consul) => consul.RegisterAsync(Id, _meta);

    public override Task StartAsync() => _server!.StartAsync();

    public override Task KillAsync() => DisposeAsync().AsTask();

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

    public override async Task<IEnumerable<Find>> LookAsync(string user)
    {
        // A login would create the mail folder, and a move would then take another way.
        var home = Path.Combine(Disk, user == Site.Everybody ? ".everybody" : user);
        var scripts = FilesIn(Path.Combine(home, "sieve"), "*.sieve");
        var hasMail = FilesIn(home, "*").Except(scripts).Any(path => Letters.IdsIn(ReadFile(path)).Any());
        var text = hasMail ? await ReadByImapAsync(user) : "";
        return Letters.FindsIn(text + string.Concat(scripts.Select(ReadFile)), user, Id, Way.Login);
    }

    // Backups of Maildirs often leave the indexes out. mdbox needs them.
    public override async Task BackUpAsync(string path)
    {
        await SaveDiskAsync(path);
        if (store.Server != Server.Mdbox)
        {
            DeleteIndexes(path);
        }
    }

    public override Task RestoreAsync(string path) => PutDiskBackAsync(path);

    /// <summary>With such a flaw, the server forgets its UIDs, and numbers the messages from 1 again.</summary>
    public void ForgetUids()
    {
        if (flaw is not (Flaw.ShiftingUids or Flaw.ChangingUidValidity))
        {
            return;
        }

        DeleteIndexes(Disk);
        foreach (var path in FilesIn(Disk, "dovecot-uidlist"))
        {
            // The first line is "3 Vuidvalidity Nuidnext Gguid".
            if (flaw == Flaw.ShiftingUids && ReadFile(path).Split('\n')[0].Split(' ') is [var version, var validity, _, var guid])
            {
                File.WriteAllText(path, $"{version} {validity} N1 {guid}\n");
            }
            else
            {
                File.Delete(path);
            }
        }
    }

    private static void DeleteIndexes(string folder) => Array.ForEach(FilesIn(folder, "dovecot*.index*"), File.Delete);

    private static string[] FilesIn(string folder, string pattern) =>
        System.IO.Directory.Exists(folder) ? System.IO.Directory.GetFiles(folder, pattern, SearchOption.AllDirectories) : [];

    // The link to the active script is no copy, and may lead nowhere.
    private static string ReadFile(string path) => new FileInfo(path).LinkTarget is null ? File.ReadAllText(path) : "";
}
