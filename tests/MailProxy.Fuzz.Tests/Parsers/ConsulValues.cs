using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using MailProxy.Moves;
using MailProxy.Moves.ForeignStores.Copies;
using MailProxy.Moves.Jobs;
using MailProxy.Moves.Ledger;
using MailProxy.Moves.Locating;
using MailProxy.Moves.Room;
using MailProxy.Routing.Catalog;
using MailProxy.Routing.Consul;
using MailProxy.Routing.Consul.Client;
using MailProxy.Routing.Consul.Client.Model;
using MailProxy.Routing.Consul.Feeds;
using MailProxy.Routing.Consul.Membership;
using MailProxy.Routing.Failover.Coordination;
using MailProxy.Routing.Failover.Evidence;
using MailProxy.Routing.Failover.Places;
using MailProxy.Routing.Rules;
using static MailProxy.Fuzz.Tests.Parsers.Properties;

namespace MailProxy.Fuzz.Tests.Parsers;

/// <summary>The values of Consul's keys, and the registrations of stores. Operators write both by hand.</summary>
internal static class ConsulValues
{
    private const string Id = "0123456789abcdef0123456789abcdef";
    private const string Time = "\"2026-01-02T03:04:05Z\"";

    private static readonly ConsulKeys Keys = new("mailproxy");

    public static ParserTarget Target() => new(
        [
            "Routing.Rules", "Routing.Failover", "Routing.Catalog", "Routing.OperatorText", "Routing.RoutingJson", "Routing.Consul", "Moves.Ledger",
            "Moves.Jobs", "Moves.Room", "Moves.Locating", "Moves.ForeignStores.Copies",
        ],
        ["Routing/Consul/Feeds/StoreInstanceReader", "Routing/Catalog/StoreUpkeep", "Routing/Catalog/OperatorStateParser", "Routing/Consul/GoDuration"],
        [
            new("pin", Pin, "'store-1'\n", """{"store":"store-1","state":"held","moving":"store-2","move":"a1","server":"mail-1"}"""),
            new("state", (octets, _) => Read<StoreState>(octets, OperatorStateParser.TryParse, WriteState), "drain", """{"state":"offline"}"""),
            new("slots", Slots,
                """{"count":16,"countWas":8,"epoch":2,"weights":{"a":1,"b":2},"ranges":[{"from":0,"to":7,"store":"a"},{"from":9,"to":15,"store":"b"}]}"""),
            new("places", Places,
                $$"""{"epoch":7,"by":"p","servers":[{"name":"a","state":"up","since":{{Time}},"places":"0-5,9"},"""
                + """{"name":"b","state":"leaving","why":"x","gets":"0-2","fence":3,"spared":true}]}""",
                """{"epoch":1,"spread":"standby","nextSpread":"one","""
                + $$""" "nodes":[{"name":"a","state":"up","places":"0-15","behind":true,"served":false,"failed":{{Time}}}]}"""),
            new("move", Move,
                $$"""{"user":"alice@example.org","from":"a","to":"b","step":"{{MoveText.NameOf(default)}}","started":{{Time}},"""
                + """ "operator":"joe","epoch":2,"via":"cp","toKind":"dovecot"}"""),
            new("plan", Plan, $$"""{"from":"a","to":["b","c"],"weights":{"b":1},"started":{{Time}},"operator":"joe","users":7}"""),
            new("copy record", Copies, "7 12 INBOX\r\n8 1 0a1b2c3d\r\nmove=a1\r\nlisted\r\nsettled=7=3=INBOX\r\nmerged=7=12\r\n=00000000000000ff\r\n"),
            new("proxy's reports", Reports,
                """{"version":"1","applied":7,"slotCount":16,"epochs":{"a":1},"waived":["a"],"asks":true,"isAlive":true,"services":{"imap":{}}}"""),
            new("ledgers", Ledgers,
                $$"""{"id":"a1","command":"move","parameters":{"a":"b"},"operator":"joe","started":{{Time}},"state":"running","node":"p","last":""}""",
                $$"""[{"id":"a1","user":"alice","store":"a","address":"b","move":"c","pids":[1],"name":"a1","machine":"m","path":"/p"}]""",
                """[{"result":{"done":true,"users":7,"firstWrong":["bob"],"gaps":[]},"rewind":1}]""",
                """{"users":7,"octets":1000,"unmerged":{"name":"a:1","term":2}}"""),
            new("registration", Registration,
                "id=store-1\naddress=192.0.2.1\nimap=143\nlmtp=24\ntls=none\nlogin=master\nproxy=v2\nterm=3\ncapacity=500G\ndoveadm=8080\nelsewhere=Moved",
                "id=a\naddress=mail.example.org\nspread=standby\nrole=standby\nstatus=warning\noutput=Disk | Backup [codes: other other]",
                "id=a\naddress=::1\ncheck=_node_maintenance\nstatus=critical\noutput=TTL expired"),
            new("duration", Duration, "1m30s", "1.5h250ms", "0"),
        ])
    {
        MoreWords = OddJson.Words,
    };

    // A value is refused with a reason. Or it is read, and then it is read the same after it has been written.
    private static bool Read<T>(byte[] octets, ValueParser<T> parse, Func<T, byte[]> write, Action<T>? check = null)
    {
        if (!parse(octets, out var value, out var problem))
        {
            Assert.NotEmpty(problem);
            return false;
        }

        check?.Invoke(value);
        var written = write(value);
        Assert.True(parse(written, out var again, out problem), problem);
        AreAlike(value, again);
        Assert.Equal(written, write(again));
        return true;
    }

    private static bool Pin(byte[] octets, Random random) => Read<Pin>(octets, PinParser.TryParse, PinParser.Write, pin =>
    {
        AreStoreIds(pin.Store, pin.Moving);
        HasNoControls(pin.Server);
    });

    private static byte[] WriteState(StoreState state) => Encoding.UTF8.GetBytes(OperatorStateParser.Write(state));

    private static bool Slots(byte[] octets, Random random) => Read<SlotTable>(octets, SlotTableParser.TryParse, SlotTableParser.Write, table =>
    {
        Assert.InRange(table.Count, 1, SlotTableParser.MaxCount);
        AreStoreIds([.. table.Ranges().Select(range => range.Store), .. table.Weights.Keys]);
    });

    private static bool Places(byte[] octets, Random random) => Read<PlaceTable>(
        octets, (value, [MaybeNullWhen(false)] out table, [NotNullWhen(false)] out problem) =>
            PlaceTableFormat.TryRead(value, out table, out problem, count: 16), PlaceTableFormat.Write, table =>
        {
            Assert.Distinct(table.Servers.Select(server => server.Name));
            Assert.All(Enumerable.Range(0, table.Count), place => Assert.InRange(table.NextOf(place), PlaceTable.None, table.Servers.Count - 1));
        });

    private static bool Move(byte[] octets, Random random) => Read<MoveRecord>(
        octets, (value, [MaybeNullWhen(false)] out move, [NotNullWhen(false)] out problem) =>
            MoveText.TryRead(Id, value, out move, out problem), MoveText.Write, move =>
        {
            AreStoreIds(move.From, move.To);
            HasNoControls(move.User + move.Operator + move.Via + move.Server + move.FromServer);
        });

    private static bool Plan(byte[] octets, Random random) => Read<PlanRecord>(
        octets, (value, [MaybeNullWhen(false)] out plan, [NotNullWhen(false)] out problem) =>
            PlanText.TryRead(Id, value, out plan, out problem), PlanText.Write, plan =>
        {
            AreStoreIds([plan.From, .. plan.To]);
            HasNoControls(plan.Operator);
        });

    private static bool Copies(byte[] octets, Random random)
    {
        var record = CopyRecord.Parse(Encoding.UTF8.GetString(octets));
        var again = CopyRecord.Parse(record.ToString());
        Assert.Equal((record.IsListed, record.Move, record.MergedInto), (again.IsListed, again.Move, again.MergedInto));
        Assert.Equal((record.Marks.Inbox, record.Settled.Inbox), (again.Marks.Inbox, again.Settled.Inbox));
        return record.Marks.Inbox is not null;
    }

    // A report that is no JSON confirms nothing.
    private static bool Reports(byte[] octets, Random random)
    {
        var pair = new KvPair { Key = "key", Value = octets };
        var (proxy, member, load) = (LiveProxies.Read(pair), MemberDocument.Read(pair), ServerSighting.Read(octets));
        if (proxy is not null || member.Epochs is not null || load.IsAlive is not null)
        {
            using var json = JsonDocument.Parse(octets);
            Assert.Equal(JsonValueKind.Object, json.RootElement.ValueKind);
        }

        return proxy is not null;
    }

    // Each ledger finds the value under one of its keys. It returns a whole record or none, or it stops the move.
    private static bool Ledgers(byte[] octets, Random random)
    {
        var jobs = Ask(Keys.Job("a1"), consul => new JobLedger(consul).ListAsync(default)) ?? [];
        var backups = Ask(Keys.BackupsOf("alice") + "a1", consul => new BackupLedger(consul).ListAsync(null, default)) ?? [];
        var hints = Ask(Keys.SetAside + "a1", consul => new SetAsideHints(consul).ListAsync(default)) ?? [];
        var search = Ask(Keys.Search, consul => new SearchLedger(consul).ReadAsync(default));
        var rooms = Ask(Keys.Rooms + "a", consul => new RoomLedger(consul).ListAsync(default));
        var node = Ask(Keys.Pair("a"), consul => new ServerLedger(consul).FindUnmergedNodeAsync("a", default));
        Assert.All(jobs, listing => Assert.Equal("a1", listing.Job.Id));
        Assert.All(backups, backup => Assert.Equal(("alice", "a1"), (backup.User, backup.Id)));
        Assert.All(hints, hint => Assert.Equal("a1", hint.Name));
        return jobs.Count + backups.Count + hints.Count > 0 || search is not null || (rooms is { Count: > 0 } && node is not null);

        T? Ask<T>(string key, Func<RetryingConsul, Task<T>> read)
        {
            var body = JsonSerializer.SerializeToUtf8Bytes([new KvPair { Key = key, Value = octets }], ConsulJson.Default.ListKvPair);
            var client = new ConsulClient(new() { Address = "http://127.0.0.1:1" }, new FixedAnswer(body), TimeProvider.System);
            using var consul = new RetryingConsul(client, "mailproxy", TimeProvider.System);
            try
            {
                return Finished(read(consul));
            }
            catch (MoveException)
            {
                return default;
            }
        }
    }

    // The input has lines of the form key=value: the metadata, and what else the registrant of a service can choose.
    private static bool Registration(byte[] octets, Random random)
    {
        var meta = Encoding.UTF8.GetString(octets).Split('\n').Select(line => line.Split('=', 2)).DistinctBy(parts => parts[0])
            .ToDictionary(parts => parts[0], parts => parts[^1]);
        string Field(string key, string otherwise = "") => meta.GetValueOrDefault(key, otherwise);
        var check = new HealthCheck { CheckId = Field("check"), Status = Field("status", "passing"), Output = Field("output"), Notes = Field("output") };
        var service = new ServiceHealth { Service = new() { Id = Field("id"), Address = Field("address"), Port = 25, Meta = meta }, Checks = [check] };
        var problems = new HashSet<string>();
        HasNoControls(RelayInstanceReader.Read("relay", service, new HashSet<string>())?.Address);
        if (StoreInstanceReader.Read(service, null, problems) is not { } instance)
        {
            Assert.NotEmpty(problems);
            return false;
        }

        AreStoreIds(StoreMerge.Of([instance], new(), problems).Id);
        HasNoControls(instance.Address + instance.Elsewhere + instance.Detail);
        Assert.All(instance.Ports.Values, port => Assert.InRange(port, 1, ushort.MaxValue));
        Assert.True(instance.Tls != StoreTlsMode.None || meta["tls"] == "none");
        Assert.True(instance.IsOut || check.Status is "passing" or "warning" || check.CheckId == "serfHealth");
        Assert.All(CheckOutput.Read(check.Output), warning => HasNoControls(warning.Text, longest: 300));
        return true;
    }

    private static bool Duration(byte[] octets, Random random)
    {
        if (!GoDuration.TryParse(Encoding.UTF8.GetString(octets), out var duration))
        {
            return false;
        }

        Assert.True(GoDuration.TryParse(GoDuration.Format(duration), out var again));
        Assert.InRange((duration - again).TotalMilliseconds, -1, 2);
        return true;
    }

    private static void AreStoreIds(params string?[] ids) =>
        Assert.All(ids.OfType<string>(), id => Assert.Matches(@"^[0-9A-Za-z][-._0-9A-Za-z]{0,62}\z", id));
}
