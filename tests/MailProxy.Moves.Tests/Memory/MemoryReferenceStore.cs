using System.Net.Http.Json;
using System.Text.Json;
using System.Web;
using MailProxy.Store.Engine;
using MailProxy.Store.Moves;

namespace MailProxy.Moves.Tests.Memory;

/// <summary>A reference store with its move API. <see cref="ReferenceContractTests"/> compares it with the real one.</summary>
internal sealed class MemoryReferenceStore : MemoryStore
{
    public const int HttpPort = 8443;
    private const int MaxPulls = 4;

    private readonly Dictionary<string, DateTimeOffset> _closedUntil = [];

    public MemoryReferenceStore(MemoryNetwork network, string id)
        : base(network, id)
    {
        Meta["http"] = $"{HttpPort}";
        UidlFormat = (validity, uid) => $"{validity:x}.{uid:x}";
        Steps = new(this);
        Copies = new(this);
        Gate = new(this);
    }

    public override bool HasModSeqs => true;

    public ReferenceSteps Steps { get; private set; }

    public ReferenceCopies Copies { get; private set; }

    public ReferenceGate Gate { get; private set; }

    public string Run => $"{Id}.{EraOf("")}";

    /// <summary>False for version 1.0.0, which lacks the routes of the deletion gate.</summary>
    public bool HasGate { get; set; } = true;

    public IEnumerable<StoredFile> SetAside => Disk.Users.Values.SelectMany(user => user.SetAside).OrderBy(one => one.File.Time);

    /// <summary>If not null, the answer to each new pull.</summary>
    public MoveApi.MoveProblem? PullRefusal { get; set; }

    // Holds and the results of pulls are not on the disk.
    public override void Restart()
    {
        base.Restart();
        Steps = new(this);
        Copies = new(this);
        Gate = new(this);
        _closedUntil.Clear();
    }

    /// <summary>Returns null if the copy was pushed, or its source does not answer.</summary>
    public MemoryReferenceStore? SourceOf(StoredStage stage) =>
        stage.Source is null ? null : Network.Reach(new Uri(stage.From).Host) as MemoryReferenceStore;

    /// <summary>What the real store does each hour: it drops abandoned staged copies.</summary>
    public void Sweep()
    {
        var now = Network.Time.GetUtcNow();
        foreach (var (user, stored) in Disk.Users)
        {
            if (stored.Stage is { } stage && now - stage.Touched >= new MoveOptions().StagedKeep && IsAbandoned(user, stage))
            {
                Steps.DropStage(user, stage.Move, source: null);
            }
        }
    }

    public override bool Admit(string user)
    {
        if (IsDown || Steps.State(user) is not { Serving: UserServing.Serving, Staged: null })
        {
            return false;
        }

        if (Disk.Has(user, "INBOX"))
        {
            return true;
        }

        if (_closedUntil.Values.Any(end => end > Network.Time.GetUtcNow()))
        {
            return false;
        }

        foreach (var use in Enum.GetValues<SpecialUse>())
        {
            var name = use == SpecialUse.None ? "INBOX" : $"{use}";
            Disk[user, name] = Open(user, name) with { Use = use };
            Disk[user] = Disk[user] with { Subscriptions = Disk[user].Subscriptions.Add(name) };
        }

        return true;
    }

    public override string UidlOf(string user, uint validity, uint uid) => Disk[user].Uidls?.Of(validity, uid) ?? UidlFormat(validity, uid);

    public override string Describe(HttpRequestMessage request, byte[] body) => PathOf(request) switch
    {
        [_, "set-aside", ..] => $"{request.Method} set-aside",
        [_, _, _] => $"{request.Method} state",
        [_, _, _, .. var step] => $"{request.Method} {string.Join('/', step)}",
        var path => $"{request.Method} {path[^1]}",
    };

    public override HttpResponseMessage Answer(HttpRequestMessage request, byte[] body)
    {
        if (request.RequestUri is not { Scheme: "https", Port: HttpPort })
        {
            return base.Answer(request, body);
        }

        if (!HasGate && PathOf(request) is [.., "copies" or "holding" or "digests"])
        {
            return new(HttpStatusCode.NotFound);
        }

        object answer;
        try
        {
            answer = RouteOfGate(request, body) ?? Route(request, body);
        }
        catch (StoreMoveException refusal)
        {
            var status = (int)refusal.Status!;
            answer = new MoveApi.MoveProblem(status, "Refused", refusal.Message, RefusalCodes.OfStatus(status));
        }
        catch (StoreFaultException fault) when (fault.Kind == StoreFaultKind.MailParted)
        {
            answer = new MoveApi.MoveProblem(409, "Conflict", fault.Message, RefusalCodes.Parted);
        }

        if (answer is byte[] octets)
        {
            return new(HttpStatusCode.OK) { Content = new ByteArrayContent(octets) };
        }

        var content = JsonContent.Create(answer, MoveJson.Default.GetTypeInfo(answer.GetType())!);
        if (answer is MoveApi.MoveProblem problem)
        {
            content.Headers.ContentType = new("application/problem+json");
            return new((HttpStatusCode)problem.Status) { Content = content };
        }

        return new(HttpStatusCode.OK) { Content = content };
    }

    private static string[] PathOf(HttpRequestMessage request) =>
        Array.ConvertAll(request.RequestUri!.AbsolutePath[1..].Split('/'), Uri.UnescapeDataString);

    private static T Read<T>(byte[] body) => (T)JsonSerializer.Deserialize(body, typeof(T), MoveJson.Default)!;

    private static ulong Number(string? text) => ulong.Parse(text ?? "0", CultureInfo.InvariantCulture);

    private object Route(HttpRequestMessage request, byte[] body)
    {
        var query = HttpUtility.ParseQueryString(request.RequestUri!.Query);
        string Move() => ReferenceSteps.Checked(query["move"]);
        if (PathOf(request) is not ["moves", "users", var user, .. var step])
        {
            return (request.Method.Method, request.RequestUri.AbsolutePath) switch
            {
                ("GET", "/moves/users") => List(query["after"], (int)Number(query["limit"]), query["sizes"] == "True"),
                ("GET", "/moves/room") => new StoreTotals(Served().Count(), Served().Sum(one => one.Octets), 1L << 40, OldOctets()),
                ("PUT", "/moves/newcomers") => CloseToNewcomers(Read<NewcomersRequest>(body)),
                ("DELETE", "/moves/newcomers") => OpenToNewcomers(Move()),
                _ => throw new StoreMoveException(HttpStatusCode.NotFound, "No such route."),
            };
        }

        var validity = (uint)Number(query["uidValidity"]);
        return (request.Method.Method, step) switch
        {
            ("GET", []) => Steps.State(user),
            ("PUT", ["hold"]) => Steps.Hold(user, Read<HoldRequest>(body)),
            ("DELETE", ["hold"]) => Steps.Release(user, Move()),
            ("PUT", ["fence"]) => Steps.Fence(user, Read<FenceRequest>(body)),
            ("DELETE", ["fence"]) => Steps.Unfence(user, Move(), query["evenIfPurged"] == "true"),
            ("POST", ["activate"]) => Steps.Activate(user, Read<ActivateRequest>(body)),
            ("DELETE", ["staged"]) => Steps.State(user, Steps.DropStage(user, Move(), source: null)),
            ("POST", ["pull"]) when PullRefusal is not null => PullRefusal,
            ("POST", ["pull"]) => Copies.Pull(user, Read<PullRequest>(body)),
            ("GET", ["pull"]) => Copies.Progress(user, Move()),
            ("GET", ["push", var folder]) => Copies.ListPushed(user, Move(), Number(folder), validity, query["digests"] == "true"),
            ("POST", ["lists"]) =>
                Array.ConvertAll(Read<PushedName[]>(body), name => Copies.ListPushed(user, Move(), name.Mailbox, name.UidValidity, false)),
            ("POST", ["push", var folder]) => Copies.Push(user, Move(), Number(folder), validity, body),
            ("POST", ["push"]) => Copies.EndPush(user, Move(), Read<PushEnd>(body)),
            ("GET", ["export"]) => Copies.Head(user, Move()),
            ("GET", ["export", var folder, "uids"]) => ExportUids.From(Copies.Folder(user, Number(folder)).Messages.Keys),
            ("GET", ["export", var folder]) => Gate.List(Copies.Folder(user, Number(folder))),
            _ => throw new StoreMoveException(HttpStatusCode.NotFound, "No such route."),
        };
    }

    private object? RouteOfGate(HttpRequestMessage request, byte[] body)
    {
        var query = HttpUtility.ParseQueryString(request.RequestUri!.Query);
        DeletionRequest Proof() => Read<DeletionRequest>(body);
        return (request.Method.Method, PathOf(request)[1..]) switch
        {
            ("GET", ["left-behind"]) => new StoreUserPage(Id, [.. LeftBehind(query["after"])], true, 0),
            ("GET", ["set-aside"]) => SetAside.Select(one => one.File).ToArray(),
            ("GET", ["set-aside", var name]) => FileOf(name).Tar,
            ("DELETE", ["set-aside", var name]) => Delete(FileOf(name)),
            ("PUT", ["set-aside", var name, "restored"]) => NoteRestored(FileOf(name)),
            ("GET", ["users", var user, "copies"]) => Gate.Describe(user),
            ("GET", ["holdings"]) => ListHoldings(query["after"]),
            ("GET", ["users", var user, "holding"]) => Gate.HoldingOf(user),
            ("PUT", ["users", var user, "merged"]) => Steps.NoteMerged(user, Read<InboxCounters>(body)),
            ("POST", ["users", var user, "erase"]) => Steps.Erase(user, ReferenceSteps.Checked(query["move"])),
            ("GET", ["users", var user, "mail"]) => Gate.ReadMail(user),
            ("GET", ["users", var user, "export", var folder, "digests"]) => new DigestPage(Gate.Digest(Copies.Folder(user, Number(folder))), true),
            ("POST", ["users", var user, "prepare"]) => Steps.Prepare(user, ReferenceSteps.Checked(query["move"])),
            ("POST", ["users", var user, "staged"]) => Steps.DropStage(user, ReferenceSteps.Checked(Proof().Move), Proof().Live),
            ("POST", ["users", var user, "left-behind"]) => Steps.Purge(user, ReferenceSteps.Checked(Proof().Move), Proof()),
            _ => null,
        };
    }

    // The pages are short, so that a few users already need several.
    private HoldingPage ListHoldings(string? after)
    {
        var names = Disk.Users.Keys.Where(user => user != Public && NameOrder.Instance.Compare(user, after) > 0).Order(NameOrder.Instance).ToList();
        var page = names.Take(2).Select(Gate.HoldingOf).Where(one => one is not { Own: null, Staged: null, RefersTo: null });
        return new([.. page], names.Count > 2 ? names[1] : null);
    }

    private bool IsAbandoned(string user, StoredStage stage) =>
        stage.Source is null ? stage.Hold is null : SourceOf(stage)?.Copies.Head(user, stage.Move) is { Hold: null };

    private StoredFile FileOf(string name) => SetAside.FirstOrDefault(one => one.File.Name == name)
        ?? throw new StoreMoveException(HttpStatusCode.NotFound, "There is no such file.");

    private SetAsideFile NoteRestored(StoredFile stored)
    {
        var file = stored.File with { Restored = Network.Time.GetUtcNow() };
        Disk[file.User] = Disk[file.User] with { SetAside = Disk[file.User].SetAside.Replace(stored, stored with { File = file }) };
        return file;
    }

    private SetAsideFile Delete(StoredFile stored)
    {
        var user = stored.File.User;
        Disk[user] = Disk[user] with { SetAside = Disk[user].SetAside.Remove(stored) };
        return stored.File;
    }

    private long OldOctets() => Disk.Users.Keys.Sum(user => Gate.Describe(user).Old?.Octets ?? 0);

    private IEnumerable<StoreUser> LeftBehind(string? after) =>
        from user in Disk.Users.Keys
        where string.CompareOrdinal(user, after) > 0 && Gate.Describe(user).Old is not null
        select new StoreUser(user, 0, 0);

    private IEnumerable<StoreUser> Served() =>
        from user in Disk.Users
        where user.Value is { Fence: null, Stage: null, Folders.IsEmpty: false }
        let messages = user.Value.Folders.Values.SelectMany(folder => folder.Messages.Values).ToList()
        select new StoreUser(user.Key, messages.Count, messages.Sum(message => message.Content.Length));

    private StoreUserPage List(string? after, int limit, bool withSizes)
    {
        var rest = Served().Where(one => string.CompareOrdinal(one.User, after) > 0).ToList();
        return new(Id, [.. rest.Take(limit).Select(one => withSizes ? one : new(one.User, 0, 0))], rest.Count <= limit, MaxPulls);
    }

    private NewcomersState CloseToNewcomers(NewcomersRequest request)
    {
        _closedUntil[ReferenceSteps.Checked(request.Move)] = Steps.EndOf(request.LeaseSeconds);
        return new(Id, request.Move, IsClosed: true);
    }

    private NewcomersState OpenToNewcomers(string move)
    {
        _closedUntil.Remove(move);
        return new(Id, move, IsClosed: false);
    }
}
