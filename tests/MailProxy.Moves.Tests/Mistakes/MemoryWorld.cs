using System.Net.Http.Json;
using MailProxy.Benchmarks.Scale;
using MailProxy.Dev.Agent;
using MailProxy.Directory;
using MailProxy.Moves.ForeignStores;
using MailProxy.Moves.ForeignStores.Clients;
using MailProxy.Operations.Cluster;
using MailProxy.Operations.Pins;
using MailProxy.Routing;
using MailProxy.Routing.Consul;
using MailProxy.Store.Sieve;
using MailProxy.Testing;
using MailProxy.Testing.Mistakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace MailProxy.Moves.Tests.Mistakes;

/// <summary>The real operations on stores in memory, and on the embedded Consul.</summary>
internal sealed class MemoryWorld(Site site) : IWorld
{
    private readonly IdleClock _clock = new();
    private readonly TempDirectory _folder = new();
    private readonly SimulatedDirectory _directory = new() { Listed = Site.Users };
    private readonly Dictionary<string, MemoryStore> _stores = [];
    private MemoryNetwork _network = null!;
    private EmbeddedConsulAgent _agent = null!;
    private MemoryConsul _consul = null!;

    public IReadOnlyDictionary<string, string> Homes => _directory.Homes;

    public string UserList => _folder.File("users");

    private MemoryStore First => _stores[site.Stores[0].Id];

    private string SetAside => _folder.File("set-aside");

    public async Task StartAsync()
    {
        _network = new(_clock);
        _agent = await EmbeddedConsulAgent.StartAsync(new() { Port = 0 }, NullLogger.Instance, _clock, default);
        _consul = new(_agent, _clock);
        foreach (var store in site.Stores.Append(Site.Spare))
        {
            var (id, server) = store;
            _stores[id] = server switch
            {
                Server.Reference => new MemoryReferenceStore(_network, id),
                Server.Imap => new MemoryStore(_network, id),
                _ => new MemoryDovecot(_network, id) { IsMaildir = server == Server.Maildir },
            };
            _stores[id].UnlistedPrefix = store.Has(Feature.SecondNamespaces) ? Use.Unlisted : null;
            if (store.Has(Feature.NoSievePort))
            {
                _stores[id].Meta.Remove("sieve");
            }
        }

        foreach (var dovecot in _stores.Values.OfType<MemoryDovecot>())
        {
            dovecot.ImapcHost = _stores.GetValueOrDefault(site.ImapcHost?.Id ?? "");
        }

        AddFlaw();
        await _consul.RegisterAsync(_stores.Values);
        _consul.Write("domains/example.org", First.Id);
        await File.WriteAllLinesAsync(UserList, Site.Users);
    }

    public Task WriteHomesAsync(IReadOnlyDictionary<string, string> homes)
    {
        _directory.Homes.Clear();
        foreach (var (user, home) in homes)
        {
            _directory.Homes[user] = home;
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyDictionary<string, string>> ReadKeysAsync(string folder) => Task.FromResult(_consul.Read(folder));

    public Task WriteKeyAsync(string key, string? value) => Task.Run(() => _consul.Write(key, value));

    public Task EndLocksAsync() => Task.Run(_consul.EndLocks);

    public ICommand Start(string line)
    {
        _clock.Jump(TimeSpan.FromSeconds(1));
        var turnstile = new Turnstile();
        var command = new MemoryCommand(_clock, turnstile, RequestsOf(line));
        command.Start(line, SettingsOf(turnstile), _directory);
        return command;
    }

    public Task<bool> UseAsync(Use use, Action<string> deleting) => Task.FromResult(MemoryMail.Use(_stores[use.Store], use, deleting));

    public Task<Func<Task>> SaveAsync(Snapshot snapshot)
    {
        var store = _stores[snapshot.Store];
        var disk = store.Snapshot();
        var putBack = snapshot.Part switch
        {
            Part.Consul => _consul.Save(),
            Part.Disk => () => store.PutBack(disk),
            _ => () => MemoryMail.Restore(store, disk),
        };
        return Task.FromResult<Func<Task>>(() => Task.Run(putBack));
    }

    public Task EmptyDiskAsync(string store) => Task.Run(() => _stores[store].PutBack(new MemoryDisk().Users));

    public Task WipeAsync(string store) => EmptyDiskAsync(store);

    public Task<bool> FillDiskAsync(string store, bool isFull)
    {
        var canFill = site[store].Server != Server.Reference;
        _stores[store].IsOverQuota = _stores[store].RefusesNewFolders = canFill && isFull;
        return Task.FromResult(canFill);
    }

    public Task<bool> SyncAsync(string user, string from, string to) => Task.FromResult(
        (_stores[from], _stores[to]) is (MemoryDovecot source, MemoryDovecot target)
            && new DovecotSync(source, target, user, isNative: true).Run([]) == 0);

    public Task<IReadOnlyList<Fact>?> ViewAsync(string store, string user) => Task.FromResult(MemoryMail.View(_stores[store], user));

    public Task PassAsync(TimeSpan time)
    {
        _clock.Jump(time);
        foreach (var store in _stores.Values.OfType<MemoryReferenceStore>())
        {
            store.Sweep();
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<Find>> LookAsync() => Task.FromResult<IReadOnlyList<Find>>(
    [
        .. _stores.Values.SelectMany(store => Site.Users.SelectMany(user => MemoryMail.Look(store, user))),
        .. MemoryMail.Look(First, Site.Everybody),
        .. Letters.SetAsideIn(SetAside, ""),
    ]);

    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        await _directory.DisposeAsync();
        _consul.Dispose();
        _network.Dispose();
        _folder.Dispose();
    }

    private void AddFlaw()
    {
        First.LendsUids = site.Flaw == Flaw.ShiftingUids;
        First.ChangesUidValidity = site.Flaw == Flaw.ChangingUidValidity;
        First.SettlesAtSelect = site.SettlesUids;
        if (site.Flaw == Flaw.PublicFolder)
        {
            var message = new StoredMessage(_network.NextNumber(), Letters.Message(Letters.PublicId), "", Letters.Date);
            First.Disk[MemoryStore.Public, "Public/News"] = First.Open(MemoryStore.Public, "Public/News").Append(message);
        }

        if (site.Flaw == Flaw.OneFolder)
        {
            _stores[site.Stores[1].Id].Disk = First.Disk;
        }
    }

    // Rounded counts. If they are too low, no mishap hits the end of a command.
    private int RequestsOf(string line)
    {
        var words = line.Split(' ');
        var route = _consul.Read("users").GetValueOrDefault($"users/{words.ElementAtOrDefault(2)}", First.Id);
        var named = site.Stores.Where(store => $"{line} {route}".Contains(store.Id, StringComparison.Ordinal));
        var (move, purge) = named.All(store => store.Server == Server.Reference) ? (45, 25) : (300, 180);
        if (words.Contains("--purge"))
        {
            move += purge;
        }

        return words.ElementAtOrDefault(1) switch
        {
            "move" when words[0] == "domain" => move * 3 / 2,
            "move" when !words.Contains("--abort") => move,
            "drain" => move * 3 / 2,
            "prune" => 12,
            "purge" when site.Stores.Any(store => store.Server != Server.Reference) => 200,
            "purge" => purge,
            _ => 50,
        };
    }

    private ClusterSettings SettingsOf(Turnstile turnstile)
    {
        var consul = new ConsulOptions { Address = _agent.Address, Network = turnstile.Before(_consul) };
        var password = new Secret(Encoding.UTF8.GetBytes(MemoryStore.Password));
        var logins = new StoreLogins(new(), new(null, null), _ => new("proxy", password), () => null, MoveRig.Patience, _clock)
        {
            Network = turnstile.BeforeMail(_network),
        };
        var foreign = new ForeignStoreAccess(logins, () => [MemoryStore.Password], new(ScriptCheck.ProblemOf, ScriptFolders.Rename));
        return new()
        {
            Consul = consul,
            OwnConsul = consul,
            HasOperatorToken = true,
            Routing = new() { Mode = RoutingMode.Consul },
            Directory = new(),
            Homes = new(),
            MasterSeparator = "",
            Stores = new(),
            Own = new("proxy", null, null, 0, null),
            HttpAdmin = null,
            LoadAdminAccess = _ => new(null, null, null, MoveRig.Patience) { Network = turnstile.Before(new PinJudge(this)) },
            LoadProxySettings = () => throw new NotSupportedException("No store in memory checks passwords."),
            LoadStoreReach = () => new(null, null, new([], "", logins.OpenReaderAsync), foreign)
            {
                Network = turnstile.Before(_network),
                Deleting = new(SetAside, TimeSpan.FromSeconds(90)) { FileSystemOf = _ => "ext4" },
            },
        };
    }

    // The proxy's answer to 'pins prune'.
    private sealed class PinJudge(MemoryWorld world) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath != "/v1/pins/needless")
            {
                return new(HttpStatusCode.NotFound);
            }

            var question = await request.Content!.ReadFromJsonAsync<PinQuestion>(cancellationToken);
            var needed = question!.Pins.Where(pin => pin.Value != world.Homes.GetValueOrDefault(pin.Key, world._consul.Read("domains").Values.Single()));
            var verdict = new PinVerdict(needed.ToDictionary(pin => pin.Key, _ => "the home leads elsewhere"));
            return new(HttpStatusCode.OK) { Content = JsonContent.Create(verdict) };
        }
    }
}
