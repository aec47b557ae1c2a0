using System.Text.Json;
using System.Text.Json.Nodes;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>A Dovecot 2.3 with doveadm's HTTP API, and a static userdb.</summary>
internal sealed class MemoryDovecot : MemoryStore
{
    private const int HttpPort = 2480;
    private const int DsyncPort = 2425;
    private const int Usage = 64;
    private const int NotPossible = 65;
    private const int NotFound = 68;
    private const string FolderLog = "dovecot.mailbox.log";

    private static readonly Dictionary<string, string[]> Parameters = new()
    {
        ["sync"] =
        [
            "user", "reverseSync", "lockTimeout", "destination", "excludeMailbox", "fullSync", "timeout", "syncFlags", "onewaySync", "mailbox",
            "mailboxGuid",
        ],
        ["forceResync"] = ["user", "mailboxMask"],
        ["fsDelete"] = ["fsDriver", "fsArgs", "path"],
        ["fsGet"] = ["fsDriver", "fsArgs", "path"],
        ["fsIter"] = ["fsDriver", "fsArgs", "path"],
        ["fsIterDirs"] = ["fsDriver", "fsArgs", "path"],
        ["fsStat"] = ["fsDriver", "fsArgs", "path"],
        ["kick"] = ["mask"],
        ["logErrors"] = ["since"],
        ["mailboxDelete"] = ["user", "mailbox", "requireEmpty"],
        ["mailboxPath"] = ["user", "type", "mailbox"],
        ["mailboxStatus"] = ["user", "field", "totalSum", "mailboxMask"],
        ["mailboxUpdate"] = ["user", "mailbox", "minNextUid", "minHighestModseq", "uidValidity"],
        ["processStatus"] = ["service"],
        ["purge"] = ["user"],
        ["sieveGet"] = ["user", "scriptname"],
        ["sieveList"] = ["user"],
        ["user"] = ["userMask", "field"],
    };

    private static readonly string[] InboxFiles = ["dovecot-uidlist", "dovecot.index.log", "dovecot.index.cache", "maildirfolder"];

    private readonly List<(long Time, string User, string Text)> _errors = [];

    public MemoryDovecot(MemoryNetwork network, string id)
        : base(network, id)
    {
        Meta["doveadm"] = $"{HttpPort}";
        Meta["dsync"] = $"{DsyncPort}";
    }

    public override bool HasModSeqs => true;

    /// <summary>False for mdbox.</summary>
    public bool IsMaildir { get; init; }

    /// <summary>The setting <c>imapc_host</c>.</summary>
    public MemoryStore? ImapcHost { get; set; }

    /// <summary>The names of a userdb that stands before the static one, such as the system's accounts.</summary>
    public string[] Userdb { get; set; } = [];

    /// <summary>The homes that <c>fs iter-dirs</c> does not show. Null if it cannot list the homes at all.</summary>
    public string[]? HiddenHomes { get; set; } = [];

    /// <summary>The name into which the userdb turns one that doveadm gets.</summary>
    public Func<string, string> NameOf { get; set; } = name => name;

    public string DoveadmPassword { get; set; } = Password;

    /// <summary>The content of each user's file <c>.dovecot.sieve</c>, or null.</summary>
    public string? HandWrittenScript { get; set; }

    /// <summary>The commands that <c>doveadm_allowed_commands</c> lacks.</summary>
    public string[] Forbidden { get; set; } = [];

    /// <summary>This many of the next backups find the user locked by another.</summary>
    public int LockedBackups { get; set; }

    /// <summary>What such a backup logs.</summary>
    public string LockError { get; set; } = "";

    /// <summary>So many further backups stall until their timeout.</summary>
    public int StallingBackups { get; set; }

    public int StalledSeconds { get; private set; }

    /// <summary>The processes of doveadm that hold a connection, besides the one that answers.</summary>
    public List<int> HungPids { get; } = [];

    public override string Describe(HttpRequestMessage request, byte[] body)
    {
        var commands = JsonNode.Parse(body)!.AsArray().Select(command => $"{command![0]}").ToList();
        return $"doveadm {(commands.Contains("sync") ? "sync" : commands[0])}";
    }

    public override HttpResponseMessage Answer(HttpRequestMessage request, byte[] body)
    {
        if (request.Method != HttpMethod.Post || request.RequestUri is not { Scheme: "https", Port: HttpPort, AbsolutePath: "/doveadm/v1" })
        {
            return base.Answer(request, body);
        }

        if (request.Headers.Authorization?.Parameter != Convert.ToBase64String(Encoding.UTF8.GetBytes($"doveadm:{DoveadmPassword}")))
        {
            return new(HttpStatusCode.Unauthorized);
        }

        var answers = new JsonArray();
        foreach (var command in JsonNode.Parse(body)!.AsArray())
        {
            var answer = Run($"{command![0]}", command[1]!.AsObject());
            answer.Add(command[2]!.DeepClone());
            answers.Add((JsonNode)answer);
        }

        return new(HttpStatusCode.OK) { Content = new StringContent(answers.ToJsonString()) };
    }

    private static JsonArray Rows(params IEnumerable<object> rows) => new("doveadmResponse", JsonSerializer.SerializeToNode(rows));

    private static JsonArray Error(int exit, string type = "exitCode") => new("error", new JsonObject { ["type"] = type, ["exitCode"] = exit });

    private static string[] Texts(JsonNode? list) => list is null ? [] : [.. list.AsArray().Select(item => $"{item}")];

    private static long Number(JsonNode? text) => long.Parse($"{text ?? "0"}", CultureInfo.InvariantCulture);

    private static JsonArray Home(string user) =>
        new("doveadmResponse", new JsonObject { [user] = new JsonObject { ["home"] = $"/home/{user}" } });

    private JsonArray Run(string command, JsonObject given)
    {
        if (!Parameters.TryGetValue(command, out var known))
        {
            return Error(0, "unknownMethod");
        }

        if (Forbidden.Contains(command))
        {
            return Error(0, "unAuthorized");
        }

        var user = NameOf($"{given["user"]}");
        if (given.Any(parameter => !known.Contains(parameter.Key)) || (known[0] == "user" && user.Length == 0))
        {
            return Error(0, "invalidRequest");
        }

        return command switch
        {
            "sync" when (bool?)given["reverseSync"] == true && (bool?)given["onewaySync"] == true => Sync(user, given),
            "forceResync" => Rebuild(user),
            "mailboxDelete" when (bool?)given["requireEmpty"] == true => DeleteEmpty(user, PathOfName(Texts(given["mailbox"]).Single())),
            "fsGet" when $"{given["path"]}".EndsWith("/.dovecot.sieve", StringComparison.Ordinal) =>
                HandWrittenScript is null ? Error(NotFound) : Rows(new { content = HandWrittenScript }),
            "fsDelete" => DeleteFiles(Texts(given["path"])),
            "fsIter" when $"{given["path"]}".Split('/') is ["", "home", var owner, "mail", .. var rest] => ListFiles(owner, rest),
            "fsIter" when $"{given["path"]}".Split('/') is ["", "home", _, ""] => HandWrittenScript is null ? Rows() : Rows(new { path = ".dovecot.sieve" }),
            "fsIterDirs" when $"{given["path"]}" == "/home/" =>
                HiddenHomes is null ? Error(NotPossible) : Rows(Disk.Users.Keys.Except(HiddenHomes).Select(path => new { path })),
            "fsIterDirs" => ListFolders(Path.GetFullPath($"{given["path"]}")),
            "fsStat" when $"{given["path"]}" == "/dev/null" => Rows(new { path = "/dev/null", size = 0 }),
            "fsStat" when $"{given["path"]}".EndsWith("/dovecot-virtual", StringComparison.Ordinal) => Error(NotFound),
            "kick" when Texts(given["mask"]) is [var name] => Kick(name),
            "logErrors" => ListErrors(Number(given["since"])),
            "mailboxPath" when Texts(given["mailbox"]).Length != 1 => Error(Usage),
            "mailboxPath" when $"{given["type"]}" == "alt-dir" => Rows(),
            "mailboxPath" when $"{given["type"]}" == "dir" =>
                Rows(Texts(given["mailbox"]).Select(folder => new { path = PathOf(user, folder).Replace("/dbox-Mails", "", StringComparison.Ordinal) })),
            "mailboxPath" => Rows(Texts(given["mailbox"]).Select(folder => new { path = PathOf(user, folder) })),
            "mailboxStatus" when (bool?)given["totalSum"] == true && Texts(given["mailboxMask"]) is ["*", "INBOX*"] => Weigh(user),
            "mailboxStatus" when Texts(given["mailboxMask"]) is ["*", "INBOX*"] => Count(user, Texts(given["field"])),
            "mailboxUpdate" => Update(user, given),
            "processStatus" => Rows(HungPids.Append((int)Network.NextNumber()).Select(pid => new { pid = $"{pid}", idle_start = "0" })),
            "purge" => Rows(),
            "sieveGet" => Rows(new Dictionary<string, string> { ["sieve script"] = Disk[user].Scripts.Texts[$"{given["scriptname"]}"] }),
            "sieveList" => Rows(Disk[user].Scripts.Texts.Keys.Select(script => new { script })),
            "user" when Texts(given["userMask"]) is ["*"] && Userdb.Length > 0 =>
                new("doveadmResponse", JsonSerializer.SerializeToNode(new { userList = Userdb })),
            "user" when Texts(given["userMask"]) is [var name] => name == "*" ? Error(NotPossible) : Home(name),
            _ => throw new NotSupportedException($"The Dovecot in memory has no model of {command} {given.ToJsonString()}."),
        };
    }

    private JsonArray Sync(string user, JsonObject given)
    {
        if (LockedBackups > 0 && given.ContainsKey("lockTimeout"))
        {
            LockedBackups--;
            return Fail(user, DovecotSync.TemporaryFailure, LockError);
        }

        if (StallingBackups > 0 && given.ContainsKey("lockTimeout"))
        {
            StallingBackups--;
            StalledSeconds += (int)given["timeout"]!;
            return Fail(user, DovecotSync.TemporaryFailure, "I/O has stalled");
        }

        var destination = Texts(given["destination"]).Single().Split(':');
        var source = destination switch
        {
            ["tcps", var host, var port] when port == $"{DsyncPort}" => Network.Reach(host) as MemoryDovecot,
            ["imapc", ""] => ImapcHost,
            _ => null,
        };
        if (source is null || !source.Admit(user))
        {
            return Fail(user, DovecotSync.TemporaryFailure, "The source cannot be reached");
        }

        var sync = new DovecotSync(source, this, user, isNative: destination[0] == "tcps")
        {
            SkippedKeyword = $"{given["syncFlags"]}" is ['-', .. var keyword] ? keyword : null,
        };
        var exit = $"{given["mailbox"]}" switch
        {
            "" => sync.Run(Texts(given["excludeMailbox"])),
            var folder when !source.Disk.Has(user, folder) && !Disk.Has(user, folder) => 0,
            _ => throw new NotSupportedException($"The Dovecot in memory has no model of sync {given.ToJsonString()}."),
        };
        return exit == 0 ? Rows() : Fail(user, exit, "A folder was not copied");
    }

    private JsonArray Fail(string user, int exit, string text)
    {
        _errors.Add((Network.Time.GetUtcNow().ToUnixTimeSeconds(), user, text));
        return Error(exit);
    }

    private JsonArray ListErrors(long since) =>
        Rows(_errors.Where(error => error.Time >= since).Select(error => new { prefix = $"doveadm(127.0.0.1,{error.User})", text = error.Text }));

    // The user has no sessions of their own here, and Dovecot calls that an error.
    private JsonArray Kick(string user)
    {
        EndSessions(user);
        return Error(NotFound);
    }

    // Unlike IMAP's STATUS, this creates no INBOX, only the home.
    private JsonArray Weigh(string user)
    {
        Disk.Users = Disk.Users.SetItem(user, Disk[user]);
        var all = Disk[user].Folders.Values.SelectMany(folder => folder.Messages.Values).ToList();
        return Rows(new { messages = $"{all.Count}", vsize = $"{all.Sum(message => message.Content.Length)}" });
    }

    private JsonArray Count(string user, string[] fields)
    {
        static long ValueOf(StoredFolder folder, string field) => field switch
        {
            "messages" => folder.Messages.Count,
            "vsize" => folder.Messages.Values.Sum(message => message.Content.Length),
            "uidvalidity" => folder.UidValidity,
            "uidnext" => folder.UidNext,
            _ => throw new NotSupportedException($"The Dovecot in memory has no model of the field {field}."),
        };
        Disk.Users = Disk.Users.SetItem(user, Disk[user]);
        var folders = Disk[user].Folders.Concat(Disk[Public].Folders.Remove("INBOX"));
        return Rows(folders.Select(
            folder => fields.Select(field => (field, $"{ValueOf(folder.Value, field)}")).Append(("mailbox", folder.Key)).ToDictionary()));
    }

    private JsonArray Update(string user, JsonObject given)
    {
        var path = PathOfName($"{given["mailbox"]}");
        if (path != "INBOX" && !Disk.Has(user, path))
        {
            return Error(NotFound);
        }

        var folder = Open(user, path);
        if (IsMaildir && given["uidValidity"] is { } other && Number(other) != folder.UidValidity)
        {
            folder = WithNewIndex(folder);
        }

        Disk[user, path] = folder with
        {
            UidValidity = given["uidValidity"] is { } validity ? (uint)Number(validity) : folder.UidValidity,
            UidNext = Math.Max(folder.UidNext, (uint)Number(given["minNextUid"])),
            HighestModSeq = Math.Max(folder.HighestModSeq, (ulong)Number(given["minHighestModseq"])),
        };
        return Rows();
    }

    private static StoredFolder WithNewIndex(StoredFolder folder) => folder with
    {
        Expunged = [],
        HighestModSeq = folder.HighestModSeq + 1,
        Messages = folder.Messages.SetItems(folder.Messages.Select(one => KeyValuePair.Create(one.Key, one.Value with { ModSeq = folder.HighestModSeq + 1 }))),
    };

    private JsonArray Rebuild(string user)
    {
        foreach (var (name, folder) in Disk[user].Folders.Where(_ => !IsMaildir))
        {
            Disk[user, name] = WithNewIndex(folder);
        }

        return Rows();
    }

    private JsonArray DeleteEmpty(string user, string path)
    {
        if (!Disk.Has(user, path))
        {
            return Error(NotFound);
        }

        if (Disk[user, path].Messages.Count > 0 || (IsMaildir && path == "INBOX"))
        {
            return Fail(user, NotPossible, "Can't delete mailbox");
        }

        Disk.DeleteAndLog(user, path);
        return Rows();
    }

    private string PathOfName(string name) => name == "INBOX" ? name : name[Prefix.Length..].Replace(Separator, '/');

    private string PathOf(string user, string folder) => (IsMaildir, folder) switch
    {
        _ when OwnerOf(user, folder) == Public => $"/var/{folder}",
        (false, _) => $"/home/{user}/mail/mailboxes/{folder}/dbox-Mails",
        (true, "INBOX") => $"/home/{user}/mail",
        _ => $"/home/{user}/mail/.{folder}",
    };

    private JsonArray ListFolders(string parent)
    {
        var paths = Disk.Users.SelectMany(user => user.Value.Folders.Keys.Select(folder => PathOf(user.Key, folder)));
        if (IsMaildir)
        {
            paths = paths.Select(path => $"{path}/cur");
        }
        else
        {
            paths = paths.Concat(Disk.Users.Where(user => user.Value.Folders.Count > 0).Select(user => $"/home/{user.Key}/mail/storage"));
        }

        var names = paths.Where(path => path.StartsWith(parent, StringComparison.Ordinal)).Select(path => path[parent.Length..].Split('/')[0]);
        return Rows(names.Distinct().Select(path => new { path }));
    }

    private JsonArray ListFiles(string user, string[] below)
    {
        string[] files = [.. IsMaildir && Disk.Has(user, "INBOX") ? InboxFiles : [], .. Disk[user].DeletedFolders.Take(1).Select(_ => FolderLog)];
        return Rows(files.Where(_ => below is [""]).Select(path => new { path }));
    }

    // Without its list of UIDs and its index, the INBOX is a new folder with the messages whose files are still there.
    private JsonArray DeleteFiles(string[] paths)
    {
        var user = paths[0].Split('/')[2];
        if (paths.SequenceEqual([$"/home/{user}/mail/{FolderLog}"]))
        {
            Disk[user] = Disk[user] with { DeletedFolders = [] };
            return Rows();
        }

        var names = Array.ConvertAll(paths, path => Path.GetRelativePath(PathOf(user, "INBOX"), path));
        if (!IsMaildir || !Disk.Has(user, "INBOX") || names.Except(InboxFiles).Any())
        {
            return Error(NotFound);
        }

        if (names.Contains("dovecot-uidlist") && names.Contains("dovecot.index.log"))
        {
            var messages = Disk[user, "INBOX"].Messages.Values;
            Disk.Delete(user, "INBOX");
            foreach (var message in messages)
            {
                Disk[user, "INBOX"] = Open(user, "INBOX").Append(message);
            }
        }

        return Rows();
    }
}
