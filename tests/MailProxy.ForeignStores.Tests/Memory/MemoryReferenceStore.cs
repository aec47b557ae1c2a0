using System.Net.Http.Json;
using System.Text.Json;
using System.Web;

namespace MailProxy.ForeignStores.Tests.Memory;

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
    }

    public override bool HasModSeqs => true;

    public ReferenceSteps Steps { get; private set; }

    public ReferenceCopies Copies { get; private set; }

    /// <summary>If not null, the answer to each new pull.</summary>
    public MoveProblem? PullRefusal { get; set; }

    // Holds and the results of pulls are not on the disk.
    public override void Restart()
    {
        base.Restart();
        Steps = new(this);
        Copies = new(this);
        _closedUntil.Clear();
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

        object answer;
        try
        {
            answer = Route(request, body);
        }
        catch (StoreMoveException refusal)
        {
            var status = (int)refusal.Status!;
            answer = new MoveProblem(status, "Refused", refusal.Message, RefusalCodes.OfStatus(status));
        }

        var content = JsonContent.Create(answer, MoveJson.Default.GetTypeInfo(answer.GetType())!);
        if (answer is MoveProblem problem)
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
                ("GET", "/moves/room") => new StoreTotals(Served().Count(), Served().Sum(one => one.Octets), 1L << 40),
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
            ("DELETE", ["fence"]) => Steps.Unfence(user, Move()),
            ("POST", ["activate"]) => Steps.Activate(user, Read<ActivateRequest>(body)),
            ("DELETE", ["staged"]) => Steps.DropStage(user, Move()),
            ("DELETE", ["left-behind"]) => Steps.Purge(user, Move()),
            ("POST", ["pull"]) when PullRefusal is not null => PullRefusal,
            ("POST", ["pull"]) => Copies.Pull(user, Read<PullRequest>(body)),
            ("GET", ["pull"]) => Copies.Progress(user, Move()),
            ("GET", ["push", var folder]) => Copies.ListPushed(user, Move(), Number(folder), validity),
            ("POST", ["push", var folder]) => Copies.Push(user, Move(), Number(folder), validity, body),
            ("POST", ["push"]) => Copies.EndPush(user, Move(), Read<PushEnd>(body)),
            ("GET", ["export"]) => Copies.Head(user, Move()),
            ("GET", ["export", var folder, "uids"]) => Copies.Uids(user, Number(folder)),
            _ => throw new StoreMoveException(HttpStatusCode.NotFound, "No such route."),
        };
    }

    private IEnumerable<StoreUser> Served() =>
        from user in Disk.Users
        where user.Value is { Fence: null, Folders.IsEmpty: false }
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
