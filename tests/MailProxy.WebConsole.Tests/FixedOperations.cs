using System.Collections.Concurrent;
using System.Security.Claims;
using System.Text.Json;
using MailProxy.Moves;
using MailProxy.Operations;
using MailProxy.Operations.Admin;
using MailProxy.Operations.Audit;
using MailProxy.Operations.Jobs;
using MailProxy.Operations.Locks;
using MailProxy.Operations.Mail;
using MailProxy.Operations.Moving;
using MailProxy.Operations.Pins;
using MailProxy.Operations.Proxies;
using MailProxy.Operations.Sessions;
using MailProxy.Operations.Status;
using MailProxy.Operations.Stores;
using MailProxy.Operations.Users;
using MailProxy.Operations.Watching;
using MailProxy.Proxy.History;
using MailProxy.Proxy.Traffic;
using MailProxy.Routing.Catalog;
using MailProxy.WebConsole.Api;

namespace MailProxy.WebConsole.Tests;

/// <summary>Answers like a cluster with two proxies, and remembers the changes that it was asked for.</summary>
internal sealed class FixedOperations : IOperations
{
    private const string Route = """
        {"store":"store-1","state":"online","dial":"10.0.1.1:993","outcome":"Routed","detail":"home in the directory","addresses":[],
         "rules":[{"rule":"DirectoryHome","key":"home in the directory","says":"store-1, online","decides":true}]}
        """;

    private const string LongName = "maximiliane.mustermann-schmidt@buchhaltung.example.org";

    private static readonly TrafficCounts Counts = new(50, 3, 1, 0.5, 20, 2, 4) { Bounced = 1 };
    private static readonly DateTimeOffset Then = DateTimeOffset.UnixEpoch;

    public ConcurrentQueue<Request> Changes { get; } = new();

    /// <summary>The error with which every request fails, or null for normal answers.</summary>
    public string? Problem { get; set; }

    /// <summary>True for a cluster without stores, users and sessions.</summary>
    public bool IsEmpty { get; set; }

    public int Sessions { get; set; } = 40;

    public int Stores { get; set; } = 3;

    /// <summary>What <c>status</c> finds, or null for the usual two problems.</summary>
    public IReadOnlyList<ClusterProblem>? Problems { get; set; }

    /// <summary>The gaps of the mail history and of the audit.</summary>
    public IReadOnlyList<NodeGap> Gaps { get; set; } = [];

    /// <summary>The proxies that do not tell their senders and users.</summary>
    public IReadOnlyList<UnansweredProxy> Unanswered { get; set; } = [];

    /// <summary>Gets each request first. Null leads to the usual answer.</summary>
    public Func<Request, Task<Answer>?> Instead { get; set; } = _ => null;

    /// <summary>Each user's store.</summary>
    public string Home { get; set; } = "store-1";

    /// <summary>The store that an operator has taken offline.</summary>
    public int Offline { get; set; } = 2;

    public MailRequest? LastSearch { get; private set; }

    public AdminRole RoleOf(ClaimsPrincipal who) => Enum.GetValues<AdminRole>().FirstOrDefault(role => who.IsInRole(role.ToString()));

    public async Task<Answer> RunAsync(Request request, ClaimsPrincipal who, Action<Answer> report, CancellationToken cancellationToken)
    {
        await Task.Yield();
        if (Instead(request) is { } other)
        {
            return await other;
        }

        return request switch
        {
            _ when Problem is { } problem => throw new OperationException(problem),
            ProxiesRequest => new ProxiesAnswer([Proxy("proxy-1", Node("proxy-1")), Proxy("proxy-2", null)]),
            StoresRequest => new StoresAnswer(IsEmpty ? [] : [.. Enumerable.Range(1, Stores).Select(StoreWith)], []),
            ServersRequest => new ServersAnswer(IsEmpty ? [] : [Servers()]),
            SlotsRequest => IsEmpty ? new SlotsAnswer(0, 0, null)
                : new SlotsAnswer(4096, 3, [new("store-1", 3072, 0.75, 3, "0-1023, 2048-4095"), new("store-2", 1024, 0.25, 1, "1024-2047")]),
            LoginsRequest => new LoginsAnswer([.. Enumerable.Range(0, 60).Select(Minute)], []),
            SessionsRequest sessions => SessionList(IsEmpty ? 0 : sessions.User is null ? Sessions : 2),
            JobsRequest => new JobsAnswer(IsEmpty ? [] : Jobs()),
            StatusRequest => new StatusAnswer(
                IsEmpty ? Severity.Ok : Severity.Critical, 2, 3, Problems ?? (IsEmpty ? [] : [Trouble(Severity.Critical), Trouble(Severity.Warning)])),
            TrafficRequest traffic => new TrafficAnswer(Samples(360, 10), new Dictionary<string, TrafficCounts> { ["store-1"] = Counts }, [])
            {
                Day = traffic.Day ? Samples(288, 300) : null,
            },
            LocksRequest => new LocksAnswer(IsEmpty ? [] : [new("@old.example", "by ann at 2027-01-05 03:00:00Z: unpaid", []), new(LongName, "by ann at 03:10", ["proxy-2"])], []),
            PinsRequest => new PinsAnswer(
                IsEmpty ? 0 : 1, new Dictionary<string, int>(), new Dictionary<string, int>(), IsEmpty ? [] : [new(LongName, "store-2", "plain", null, null)]),
            SendersRequest => new SendersAnswer(
                IsEmpty ? [] : [new(LongName, 412, Then, Then, "2001:db8:1234:5678:9abc:def0:1234:5678", "4479", true)], Unanswered),
            AuditRequest => new AuditAnswer(IsEmpty ? [] : [new(Then, "proxy-1", "Ann (web console)", "192.0.2.1", $"user lock {LongName}", "done")], [])
            {
                Gaps = Gaps,
            },
            FindUsersRequest find => Find([.. new[] { "alice@example.org", LongName }.Where(name => name.Contains(find.Part, StringComparison.Ordinal))]),
            MailRequest mail => Search(LastSearch = mail) with { Gaps = Gaps },
            WhyRequest why => Why(why.User),
            Operations.Locating.LocateRequest locate => Locate(locate.User!, report),
            TraceRequest => Trace(report),
            _ => Change(request, report),
        };
    }

    private FoundUsers Find(string[] names) =>
        new(names, false, Unanswered) { Details = [.. names.Select(name => new UserLine(name, "store-1", name == LongName ? "locked" : "active"))] };

    private static MailAnswer Search(MailRequest mail) => new(
        [
            .. Enumerable.Range(0, 60).Select(index => new MailLine("proxy-1", new(
                Then.AddMinutes(index), index % 3 == 0 ? MailFate.Refused : MailFate.Delivered, mail.To ?? "bob@example.org", "",
                index switch { 59 when mail.To == "bounces@example.org" => "", 58 => "=1+1\u202e@example.net", _ => LongName }, "", $"<b>{index}@example.net", "s1.1", "mx", "192.0.2.1",
                "550 5.1.1 There is no such user here, and this answer is far too long for one line", "store-2", "down"))),
        ],
        false, [new("proxy-1", true, Then), new("proxy-2", false, null)], []);

    private static JobAnswer[] Jobs() =>
    [
        new("0a1b2c3d", "stores drain store-1", "running", "ann", "proxy-1", Then, "12 users moved") { Progress = new(12, 30, 0, 1_000, 4_000, 6, 120, 300) },
        new("4e5f6a7b", "stores drain store-2", "stopped", "ann", "proxy-1", Then, "3 users moved.\n27 users are left.")
        {
            Rest = new DrainStoreRequest { Store = "store-2" },
        },
    ];

    private TrafficSample[] Samples(int count, int seconds) =>
        [.. Enumerable.Range(0, IsEmpty ? 0 : count).Select(step => new TrafficSample(Then.AddSeconds(seconds * step), 4000 + step, Counts))];

    private static Ended Trace(Action<Answer> report)
    {
        report(new TraceLine("proxy-1", Then, 0, "s1", "client", null, "a LOGIN (left out)"));
        report(new TraceLine("proxy-1", Then.AddSeconds(1), 1000, "s1", "store", null, "L OK <b>Logged in</b>"));
        return new(IsDone: true);
    }

    private static ClusterProblem Trouble(Severity severity) => new(
        severity, severity == Severity.Critical ? "store_down" : "store_filling", "store-2", "store-2 is down", "imaps at 10.0.1.1:993: connection refused",
        "The users of store-2 cannot log in.", Then, "Repair or restart its mail server.", ["proxy-1"]);

    private static ProxyAnswer Proxy(string name, AdminNode? node) =>
        new(new(name, "0.1.0+abc", Then, 0, new Uri("https://10.0.0.1:8083/")), node, node is null ? "10.0.0.2:8083 did not answer within 5 s" : null);

    private static AdminNode Node(string name) => new(
        name, "0.1.0", "serving", IsReady: true, [new("certificates", null, "mail.pem ends in 3 days", NeedsCare: true)], 4321, 4000,
        new Dictionary<string, int>(), null);

    private StoreAnswer StoreWith(int number) => Store($"store-{number}", number == Offline ? StoreState.Offline : null);

    private static StoreAnswer Store(string id, StoreState? set) =>
        new(id, "10.0.1.1", new Dictionary<string, int> { ["imaps"] = 993 }, StoreState.Online, set, "", 2000, []);

    private static SharedStore Servers() => new(
        "store-1", 4, [], [], [], [new("mail-1", "10.0.1.1", 1, 600, 1200, "up", null, ""), new("mail-2", "10.0.1.2", 1, 424, 800, "draining", null, "by an operator")]);

    private static SessionsAnswer SessionList(int count) => new(
        [
            .. Enumerable.Range(0, count).Select(index => new SessionLine(
                "proxy-1", $"s{index}", "imaps", "Splicing", 60.0 * index, $"192.0.2.{index % 250}:40000", $"user{index}@example.org", "store-1",
                "home in the directory", "Tls13", 1000L * index, 20000L * index, 0, IsEnding: false)),
        ],
        count, []);

    private AdminLoginMinute Minute(int minute) => new(
        Then.AddMinutes(minute), 100, IsEmpty ? [] : new Dictionary<string, int> { ["bad_credentials"] = minute % 7, ["store_unreachable"] = minute > 50 ? 20 : 0 });

    private Ended Locate(string name, Action<Answer> report)
    {
        Moves.Locating.StoreMail[] stores = [new("store-1") { Live = new(2, 1_000, Then) }];
        var verdict = Home == "store-1" ? Moves.Locating.LocateVerdict.Right : Moves.Locating.LocateVerdict.Hidden;
        report(new MoveAnswer(new Moves.Locating.UserLocation(name, verdict, Home, stores, "The mail is at store-1."), ""));
        return new(IsDone: true);
    }

    private WhyAnswer Why(string name) => new(
        name, IsEmpty ? "none" : "bad_credentials", IsEmpty ? $"Nothing keeps {name} from logging in." : $"{name} sends a wrong password.",
        [
            new(
                "proxy-1", name, new("active", "", []), [], JsonElement.Parse(Route.Replace("store-1", Home, StringComparison.Ordinal)), [], 2,
                IsEmpty ? [] : [new(Then, Then, 3, "imaps", "192.0.2.1:5", name, "bad_credentials", "<script>alert(1)</script>", "Thunderbird", "s1")]),
        ],
        []);

    private Ended Change(Request request, Action<Answer> report)
    {
        Changes.Enqueue(request);
        report(new MoveAnswer(new MoveStepLine("copying", 0.1, "store-2 copies the mail", null, null), "store-2 copies the mail"));
        report(new MoveAnswer(new MoveEnd(Done: true, "alice@example.org", "store-2", null, 0.2, 0, 0), "alice@example.org lives at store-2 now."));
        return new(IsDone: true);
    }
}
