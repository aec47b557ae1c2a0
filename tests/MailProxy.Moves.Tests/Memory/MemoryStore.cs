using MailProxy.Moves.ForeignStores;
using MailProxy.Store.Sieve;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>
/// A plain server for IMAP, POP3 and ManageSieve, without mod-sequences. It refuses each command that it does not model,
/// so a mover that sends a new one fails until that is added here.
/// </summary>
internal class MemoryStore
{
    public const string Password = "secret";
    public const int ImapPort = 143;
    public const int Pop3Port = 110;
    public const int SievePort = 4190;

    /// <summary>The owner of the folders below <c>Public/</c>. Every user sees them, and NAMESPACE does not name them.</summary>
    public const string Public = ".public";

    private readonly Dictionary<string, int> _kicks = [];
    private int _restarts;

    public MemoryStore(MemoryNetwork network, string id)
    {
        Network = network;
        Id = id;
        Address = network.Add(this);
    }

    public MemoryNetwork Network { get; }

    public string Id { get; }

    public string Address { get; }

    /// <summary>Two stores may be given the same.</summary>
    public MemoryDisk Disk { get; set; } = new();

    public bool IsDown { get; set; }

    /// <summary>The prefix of the user's own folders, such as <c>INBOX.</c>.</summary>
    public string Prefix { get; set; } = "";

    /// <summary>Each look numbers the messages anew, without gaps.</summary>
    public bool LendsUids { get; set; }

    /// <summary>Each session that asks for a STATUS gets another UIDVALIDITY.</summary>
    public bool ChangesUidValidity { get; set; }

    /// <summary>As at Courier, a SELECT makes the present UIDs and the UIDVALIDITY last.</summary>
    public bool SettlesAtSelect { get; set; }

    /// <summary>The bodies of the messages whose files are gone. They are listed with GUID and size, and handed out empty.</summary>
    public HashSet<string> Hollow { get; } = [];

    /// <summary>The encoding in which the scripts were saved.</summary>
    public Encoding ScriptEncoding { get; set; } = Encoding.UTF8;

    /// <summary>Another store's disk, on which this store has its scripts, or null.</summary>
    public MemoryDisk? ScriptDisk { get; set; }

    /// <summary>As Courier does, it opens the mailbox of the account that has logged in.</summary>
    public bool IgnoresAuthorizationIdentity { get; set; }

    public bool IsOverQuota { get; set; }

    public bool RefusesNewFolders { get; set; }

    public bool RefusesRights { get; set; }

    /// <summary>The folders that an ACL hides from LIST.</summary>
    public HashSet<string> Unlisted { get; } = [];

    /// <summary>A further personal namespace, whose folders LIST shows only by this prefix. Null for none.</summary>
    public string? UnlistedPrefix { get; set; }

    /// <summary>POP3 hides the messages with this keyword.</summary>
    public string? Pop3DeletedFlag { get; set; }

    public char Separator { get; set; } = '/';

    /// <summary>Makes a POP3 id of UIDVALIDITY and UID.</summary>
    public Func<uint, uint, string> UidlFormat { get; set; } = (validity, uid) => $"{uid:x8}{validity:x8}";

    public Func<string, string?> ScriptProblem { get; set; } = ScriptCheck.ProblemOf;

    /// <summary>The bodies of the messages that are listed, but cannot be read.</summary>
    public HashSet<string> Damaged { get; } = [];

    /// <summary>The GUIDs of messages that cannot be read, although another with the same body can.</summary>
    public HashSet<uint> DamagedGuids { get; } = [];

    public bool IsDamaged(StoredMessage message) => Damaged.Contains(message.Body) || DamagedGuids.Contains(message.Guid);

    /// <summary>The store's registration in Consul.</summary>
    public Dictionary<string, string> Meta { get; } = new()
    {
        ["imap"] = $"{ImapPort}",
        ["pop3"] = $"{Pop3Port}",
        ["sieve"] = $"{SievePort}",
        ["tls"] = "none",
        ["login"] = "master",
    };

    public virtual bool HasModSeqs => false;

    public static string ContentOf(string body) => $"Message-ID: <{body}@example.org>\r\n\r\n{body}\r\n";

    public ImmutableSortedDictionary<string, StoredUser> Snapshot() => Disk.Users;

    public void PutBack(ImmutableSortedDictionary<string, StoredUser> snapshot)
    {
        Disk.Users = snapshot;
        Restart();
    }

    public virtual void Restart() => _restarts++;

    public void EndSessions(string user) => _kicks[user] = _kicks.GetValueOrDefault(user) + 1;

    /// <summary>A session ends when this number changes.</summary>
    public int EraOf(string user) => _restarts + _kicks.GetValueOrDefault(user);

    /// <summary>Returns false if the store refuses the user's logins and mail.</summary>
    public virtual bool Admit(string user) => !IsDown;

    public virtual string UidlOf(string user, uint validity, uint uid) => UidlFormat(validity, uid);

    public string OwnerOf(string user, string folder) =>
        folder.StartsWith("Public/", StringComparison.Ordinal) && Disk.Users.ContainsKey(Public) ? Public : user;

    /// <summary>Gives a folder the UIDs that the next look shows.</summary>
    public void Renumber(string user, string path)
    {
        if (!LendsUids)
        {
            return;
        }

        var folder = Disk[user, path];
        var lent = folder.Messages.Where(message => message.Key >= folder.Settled).ToList();
        folder = folder with { Messages = folder.Messages.RemoveRange(lent.Select(message => message.Key)), UidNext = Math.Max(1, folder.Settled) };
        Disk[user, path] = lent.Aggregate(folder, (all, message) => all.Append(message.Value));
    }

    /// <summary>Returns a folder, and creates it if it is missing.</summary>
    public StoredFolder Open(string user, string folder)
    {
        if (!Disk.Has(user, folder))
        {
            Disk[user, folder] = new(Network.NextNumber(), Network.NextNumber());
        }

        return Disk[user, folder];
    }

    /// <summary>Returns false if the store refuses the message.</summary>
    public bool Deliver(string user, string body, string folder = "INBOX")
    {
        var message = new StoredMessage(Network.NextNumber(), ContentOf(body), "", Network.Time.GetUtcNow());
        return Change(user, folder, stored => stored.Append(message));
    }

    public bool Expunge(string user, uint uid, string folder = "INBOX") => Change(user, folder, stored => stored.Expunge([uid]));

    public bool Flag(string user, uint uid, string flags, string folder = "INBOX") =>
        Change(user, folder, stored => stored.AddFlags(uid, flags));

    /// <summary>The bodies of a folder's messages on the disk, separated by blanks.</summary>
    public string Bodies(string user, string folder = "INBOX") =>
        Disk.Has(user, folder) ? string.Join(' ', Disk[user, folder].Messages.Values.Select(message => message.Body)) : "";

    /// <summary>Names a request for <see cref="MemoryNetwork.Requests"/>.</summary>
    public virtual string Describe(HttpRequestMessage request, byte[] body) => $"{request.Method}";

    public virtual HttpResponseMessage Answer(HttpRequestMessage request, byte[] body) =>
        throw new HttpRequestException("Connection refused");

    private bool Change(string user, string folder, Func<StoredFolder, StoredFolder> change)
    {
        lock (Network.Gate)
        {
            if (!Admit(user))
            {
                return false;
            }

            Open(user, "INBOX");
            Disk[user, folder] = change(Open(user, folder));
            return true;
        }
    }
}
